using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Services;

/// <summary>The URLs that a member listens on. Pure.</summary>
public static class Listeners
{
    private const string Everywhere = "0.0.0.0";

    /// <summary>etcd can advertise a host name, but cannot listen on one.</summary>
    public static Uri For(Uri url) =>
        url is { HostNameType: UriHostNameType.Dns, IsLoopback: false } ? At(url, Everywhere) : url;

    /// <summary>The URLs of a setting, or etcd's default.</summary>
    public static IReadOnlyList<Uri> Of(MemberService service, string flag) =>
        service.Urls(flag) is [_, ..] urls
            ? urls
            :
            [
                new Uri(
                    flag.Contains("peer", StringComparison.Ordinal) ? "http://localhost:2380" : "http://localhost:2379"
                ),
            ];

    /// <summary>Whether a request to the URL reaches one of the listeners.</summary>
    public static bool Serve(IEnumerable<Uri> listeners, Uri url) =>
        listeners.Any(listener =>
            (listener.Scheme, listener.Port) == (url.Scheme, url.Port)
            && (
                IsWildcard(listener)
                || listener.Host == url.Host
                || (
                    url.IsLoopback
                        ? listener.IsLoopback
                        : url.HostNameType == UriHostNameType.Dns && !listener.IsLoopback
                )
            )
        );

    /// <summary>The same listener on the machine that has this member URL.</summary>
    public static Uri Moved(Uri listener, Uri own) =>
        listener.IsLoopback || IsWildcard(listener) ? listener : At(listener, For(own).Host);

    /// <summary>A member's own address and the loopback address, for local clients.</summary>
    public static IReadOnlyList<Uri> WithLoopback(Uri own) =>
        IsWildcard(own) || own.IsLoopback ? [own] : [own, At(own, "127.0.0.1")];

    /// <summary>The captured listeners, moved to the member's machine, and the usual ones wherever a port is still free.</summary>
    public static IReadOnlyList<Uri> Merge(IReadOnlyList<Uri> captured, Uri clientUrl)
    {
        var moved = captured.Select(url => Moved(url, clientUrl)).ToList();
        var usual = WithLoopback(For(clientUrl));
        var merged = new List<Uri>();
        foreach (var url in Serve(moved, clientUrl) ? moved.OrderByDescending(IsWildcard).Concat(usual) : usual)
        {
            if (!merged.Exists(other => Overlap(other, url)) && (url.Scheme == "http" || clientUrl.Scheme == "https"))
            {
                merged.Add(url);
            }
        }

        return merged;
    }

    public static bool IsWildcard(Uri url) => url.Host is Everywhere or "[::]";

    /// <summary>As etcd wants them: with a port, and without a trailing slash.</summary>
    public static string Text(params IEnumerable<Uri> urls) =>
        string.Join(',', urls.Select(url => $"{url.Scheme}://{url.Host}:{url.Port}"));

    private static bool Overlap(Uri one, Uri other) =>
        one.Port == other.Port
        && (one.Host == other.Host || IsWildcard(one) || IsWildcard(other) || (one.IsLoopback && other.IsLoopback));

    private static Uri At(Uri url, string address) => new UriBuilder(url) { Host = address }.Uri;
}
