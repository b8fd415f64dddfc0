using System.Globalization;
using System.Net;
using System.Text;
using Dr.Sources.Etcd.Client;
using Grpc.Core;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>The v2 store as one member serves it.</summary>
/// <param name="timeout">The timeout of each request.</param>
internal sealed class V2Store(EtcdMember member, TimeSpan timeout)
{
    /// <summary>What the member has applied.</summary>
    /// <exception cref="Dr.Errors.DrException">It does not answer, or does not serve that store.</exception>
    public async Task<V2Tree> ReadAsync(CancellationToken cancellationToken)
    {
        var body = await AskAsync(
            "read the v2 keys",
            late => member.Http.GetV2Async("?recursive=true&sorted=true", late),
            HttpStatusCode.OK,
            cancellationToken
        );
        return V2Tree.Parse(body, $"{member.Endpoint}");
    }

    /// <summary>Overwrites keys, but leaves existing folders and subnet leases unchanged.</summary>
    /// <exception cref="EtcdException">The member rejected a write or did not respond.</exception>
    public async Task WriteAsync(V2Tree tree, CancellationToken cancellationToken)
    {
        foreach (var node in tree.Nodes.OrderBy(Turn))
        {
            using var form = new FormUrlEncodedContent(Form(node));
            await AskAsync(
                "write the v2 keys",
                late => member.Http.PutV2Async(PathOf(node), form, late),
                // The folder or subnet already exists.
                HttpStatusCode.PreconditionFailed,
                cancellationToken
            );
        }
    }

    // Folders come first, because a key would create them without their TTL. Subnets come next, because a waiting flannel takes any free
    // subnet as soon as it finds the network configuration.
    private static int Turn(V2Node node) =>
        node.Value is null ? 0
        : node.IsSubnet ? 1
        : 2;

    private static string PathOf(V2Node node) => string.Join('/', node.Key.Split('/').Select(Uri.EscapeDataString));

    private static IEnumerable<KeyValuePair<string, string>> Form(V2Node node)
    {
        yield return node.Value is { } value ? new("value", value) : new("dir", "true");
        // A running host may have renewed its subnet in the meantime, and its value is newer.
        if (node.Value is null || node.IsSubnet)
        {
            yield return new("prevExist", "false");
        }

        if (node.Seconds is { } seconds)
        {
            yield return new("ttl", seconds.ToString(CultureInfo.InvariantCulture));
        }
    }

    private async Task<byte[]> AskAsync(
        string question,
        Func<CancellationToken, Task<HttpResponseMessage>> ask,
        HttpStatusCode alsoWell,
        CancellationToken cancellationToken
    )
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(timeout);
        try
        {
            using var response = await ask(late.Token);
            var body = await response.Content.ReadAsByteArrayAsync(late.Token);
            return response.IsSuccessStatusCode || response.StatusCode == alsoWell
                ? body
                : throw EtcdErrorMap.OfStatus(
                    question,
                    member.Endpoint,
                    StatusCode.Unknown,
                    $"status {(int)response.StatusCode}, {Encoding.UTF8.GetString(body).Trim()}"
                );
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw EtcdErrorMap.OfStatus(question, member.Endpoint, StatusCode.DeadlineExceeded, "", exception);
        }
        catch (HttpRequestException exception)
        {
            throw EtcdErrorMap.OfTransport(question, member.Endpoint, exception, null);
        }
    }
}
