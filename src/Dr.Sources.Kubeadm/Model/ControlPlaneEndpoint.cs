using System.Net;

namespace Dr.Sources.Kubeadm.Model;

/// <summary>The address through which kubelets and users reach the API servers.</summary>
/// <param name="Host">A DNS name or an IP address, without brackets.</param>
public sealed record ControlPlaneEndpoint(string Host, int Port)
{
    public const int DefaultPort = 6443;

    public bool IsAddress => IPAddress.TryParse(Host, out _);

    public Uri Url => new($"https://{this}");

    /// <exception cref="FormatException">It is neither <c>HOST</c> nor <c>HOST:PORT</c>.</exception>
    public static ControlPlaneEndpoint Parse(string text, int defaultPort = DefaultPort)
    {
        if (IPAddress.TryParse(text, out _) && !text.StartsWith('['))
        {
            return new ControlPlaneEndpoint(text, defaultPort);
        }

        // why this scheme: it has no default port that would hide a missing one
        return
            Uri.TryCreate($"tcp://{text}", UriKind.Absolute, out var url)
            && url
                is {
                    PathAndQuery: "/",
                    UserInfo: "",
                    Fragment: "",
                    Host.Length: > 0,
                    HostNameType: not UriHostNameType.Basic
                }
            ? new ControlPlaneEndpoint(url.IdnHost, url.Port > 0 ? url.Port : defaultPort)
            : throw new FormatException($"'{text}' is not an endpoint; write it as api.example.org:6443");
    }

    public override string ToString() => Host.Contains(':') ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
}
