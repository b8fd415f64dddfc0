using System.Net;
using System.Text.Json;
using Dr.Capture;
using Dr.Errors;
using Dr.Findings;
using Dr.Manifests;
using Dr.Pipelines;
using Dr.Runs;
using Dr.Sources.Etcd.Client;

namespace Dr.Sources.Etcd.Capture;

/// <summary>The keys of the v2 store, such as flannel's networks. Snapshots do not include them.</summary>
internal sealed class V2KeysArtifact(IReadOnlyList<EtcdMember> members, TimeSpan timeout, IProgress<RunEvent> progress)
    : IArtifactCapture
{
    private int _next;

    public static ArtifactName TheName { get; } = ArtifactName.Parse("etcd/v2-keys.json");

    public ArtifactName Name => TheName;

    public bool CanRetry => _next < members.Count;

    /// <summary>Checks for v2 keys. If there are none to capture, returns the reason, and a finding if that is a problem.</summary>
    public static async Task<(LeftOut? LeftOut, Finding? Finding)> InspectAsync(
        EtcdMember member,
        CancellationToken cancellationToken
    )
    {
        using var response = await AskAsync(member, cancellationToken);
        if (response is null)
        {
            return (new LeftOut(TheName.ToString(), "the members serve gRPC alone on their port for clients"), null);
        }
        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            return (new LeftOut(TheName.ToString(), "the members do not serve the v2 API"), null);
        }
        if (response.StatusCode != HttpStatusCode.OK)
        {
            var why = $"the v2 API answers with status {(int)response.StatusCode}";
            return (new LeftOut(TheName.ToString(), why), Refused(member, why));
        }
        await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        using var root = await JsonDocument.ParseAsync(body, default, cancellationToken);
        var isEmpty =
            !root.RootElement.GetProperty("node").TryGetProperty("nodes", out var nodes) || nodes.GetArrayLength() == 0;
        return (isEmpty ? new LeftOut(TheName.ToString(), "the v2 store is empty") : null, null);
    }

    public async Task WriteAsync(HashedSink sink, CancellationToken cancellationToken)
    {
        var member = CanRetry
            ? members[_next]
            : throw new SourceUnavailableException(
                "cannot export the v2 keys: every member was tried",
                "read the findings of this run"
            );
        progress.Report(new RunEvent(Name.ToString(), RunEventKind.Started, $"v2 keys of {member.Endpoint}"));
        try
        {
            var bytes = await CopyAsync(member, sink, cancellationToken);
            progress.Report(new RunEvent(Name.ToString(), RunEventKind.Ended, $"{bytes} bytes", bytes, bytes));
        }
        catch (Exception e) when (e is SourceUnavailableException or IntegrityException)
        {
            _next++;
            progress.Report(new RunEvent(Name.ToString(), RunEventKind.Failed, e.Message));
            throw;
        }
    }

    /// <summary>Null if the member responds but does not serve HTTP/1.1, as in k3s and RKE2.</summary>
    /// <exception cref="EtcdException">It does not answer at all.</exception>
    private static async Task<HttpResponseMessage?> AskAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        for (var isAgain = false; ; isAgain = true)
        {
            try
            {
                return await member.Http.GetV2TopAsync(cancellationToken);
            }
            catch (EtcdException) when (!isAgain)
            {
                // Retry, so that a brief outage of the member does not drop flannel's networks from the backup.
                await member.GetStatusAsync(cancellationToken);
            }
            catch (EtcdException e) when (e.Kind != EtcdErrorKind.TimedOut)
            {
                return null;
            }
        }
    }

    private async Task<long> CopyAsync(EtcdMember member, Stream sink, CancellationToken cancellationToken)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(timeout);
        try
        {
            using var response = await member.Http.GetV2Async("?recursive=true&sorted=true", late.Token);
            response.EnsureSuccessStatusCode();
            await using var body = await response.Content.ReadAsStreamAsync(late.Token);
            return await JsonCopy.CopyAsync(body, sink, late.Token);
        }
        catch (JsonException e)
        {
            throw new IntegrityException($"cannot use the v2 keys of {member.Endpoint}: {e.Message}", "try again", e);
        }
        catch (Exception e)
            when (e is HttpRequestException or HttpIOException or EtcdException
                || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            throw new SourceUnavailableException(
                $"cannot export the v2 keys of {member.Endpoint}: {e.Message}",
                "check the member; Dr tries the next one if there is one",
                e
            );
        }
    }

    private static Finding Refused(EtcdMember member, string why) =>
        new(
            Severity.Warning,
            Codes.Etcd.V2Refused,
            member.Endpoint.ToString(),
            $"serves the v2 API but refuses to return its keys: {why}",
            "let the guest role read the v2 keys, or switch the v2 API off if nothing uses it"
        );
}
