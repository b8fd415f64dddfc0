using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>
/// A JSON client for objects of any type on one API server. Every failure is a <see cref="ClusterException"/> that names the server and
/// the request. Waits for busy and restarting servers. Safe for concurrent use.
/// </summary>
public sealed class ApiClient : IDisposable
{
    // A wrong server address should fail fast. Later requests wait out an outage.
    private static readonly TimeSpan s_firstTimeout = TimeSpan.FromSeconds(2);
    private readonly ApiTransport _transport;
    private readonly ApiSender _sender;

    private ApiClient(ApiTransport transport, ClusterConnectionOptions options, TimeProvider clock)
    {
        _transport = transport;
        Traffic = new ApiTraffic(clock);
        _sender = new ApiSender(transport, options, Traffic, clock);
        Options = options;
        Clock = clock;
    }

    public ClusterConnectionOptions Options { get; }

    public Uri Server => _transport.Server;

    /// <summary>Set before the client is returned to its caller.</summary>
    public ApiCapabilities Capabilities { get; private set; } = null!;

    public ApiTraffic Traffic { get; }

    public TimeProvider Clock { get; }

    /// <summary>Reads the configuration and asks the server for its version.</summary>
    /// <exception cref="ClusterException">The configuration cannot be used, or the server cannot be reached or is too old.</exception>
    /// <exception cref="Dr.Errors.KeyException">Other users can read a file that holds a secret.</exception>
    public static async Task<ApiClient> ConnectAsync(
        ClusterConnectionOptions options,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var login = await ApiLogin.ReadAsync(options, clock, cancellationToken);
        var client = new ApiClient(new ApiTransport(login, options, clock), options, clock);
        try
        {
            client.Capabilities = await client.ReadVersionAsync(cancellationToken);
            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    public Task<JsonObject> GetJsonAsync(string attempted, string path, CancellationToken cancellationToken) =>
        AskAsync(ApiRequest.Get(attempted, path), cancellationToken);

    /// <summary>Null if the object does not exist.</summary>
    public async Task<JsonObject?> FindAsync(ObjectName name, CancellationToken cancellationToken)
    {
        var request = ApiRequest.Get($"read {name}", ApiPath.Of(name)) with { MayBeMissing = true };
        try
        {
            return await AskAsync(request, cancellationToken);
        }
        catch (ClusterException e) when (e.Kind == ClusterErrorKind.NotFound)
        {
            return null;
        }
    }

    /// <summary>
    /// Creates an object. Retried only if the first attempt certainly had no effect: after
    /// <see cref="ClusterErrorKind.Unreachable"/> or <see cref="ClusterErrorKind.TimedOut"/> the object may exist.
    /// </summary>
    public Task<ApiAnswer> CreateAsync(
        ResourceType type,
        string? space,
        ReadOnlyMemory<byte> body,
        ApiWrite how,
        CancellationToken cancellationToken
    )
    {
        var attempted = $"create an object of {type.Name}{(space is null ? "" : $" in {space}")}";
        var request = Write(HttpMethod.Post, attempted, ApiPath.Of(type, space), body, how);
        return AnswerAsync(request with { IsRepeatable = how.DryRun }, cancellationToken);
    }

    /// <summary>Server-side apply: creates the object, or sets the given fields regardless of their current manager.</summary>
    /// <param name="name">Which object; its body must carry apiVersion, kind and the same name, and no managedFields.</param>
    public Task<ApiAnswer> ApplyAsync(
        ObjectName name,
        ReadOnlyMemory<byte> body,
        CancellationToken cancellationToken,
        JsonObject? existing = null
    )
    {
        var request = Write(HttpMethod.Patch, $"apply {name}", ApiPath.Of(name), body, new() { Existing = existing });
        return AnswerAsync(
            request with
            {
                Path = $"{request.Path}&force=true",
                ContentType = "application/apply-patch+yaml",
            },
            cancellationToken
        );
    }

    /// <summary>JSON merge patch (RFC 7386): members replace members, null removes, lists are replaced whole.</summary>
    public Task<ApiAnswer> MergeAsync(
        ObjectName name,
        ReadOnlyMemory<byte> patch,
        ApiWrite how,
        CancellationToken cancellationToken
    )
    {
        var subject = how.Subresource is null ? $"{name}" : $"the {how.Subresource} of {name}";
        var request = Write(HttpMethod.Patch, $"patch {subject}", ApiPath.Of(name, how.Subresource), patch, how);
        return AnswerAsync(request with { ContentType = "application/merge-patch+json" }, cancellationToken);
    }

    /// <summary>Replaces the whole object. If the body has a resourceVersion, it must still be current.</summary>
    public Task<ApiAnswer> ReplaceAsync(
        ObjectName name,
        ReadOnlyMemory<byte> body,
        CancellationToken cancellationToken,
        JsonObject? existing = null,
        ApiWrite? how = null
    ) =>
        AnswerAsync(
            Write(
                HttpMethod.Put,
                $"replace {name}",
                ApiPath.Of(name),
                body,
                (how ?? ApiWrite.Plain) with
                {
                    Existing = existing,
                }
            ),
            cancellationToken
        );

    /// <summary>Sends a request and buffers the response.</summary>
    public Task<ApiAnswer> AnswerAsync(ApiRequest request, CancellationToken cancellationToken) =>
        _sender.SendAsync(
            request,
            async response =>
            {
                using (response)
                {
                    return new ApiAnswer(await response.ReadAllAsync())
                    {
                        Warnings =
                        [
                            .. response.Warnings.Select(text => ObjectMessages.Filter(text, request.Subjects())),
                        ],
                    };
                }
            },
            cancellationToken
        );

    /// <summary>Sends a request and streams the response. Pass read errors to <see cref="Translate"/>.</summary>
    public Task<ApiResponse> OpenAsync(ApiRequest request, CancellationToken cancellationToken) =>
        _sender.SendAsync(request, response => Task.FromResult(response), cancellationToken);

    /// <summary>Maps an error that occurred while reading a body.</summary>
    public Exception Translate(
        string attempted,
        Exception e,
        ApiResponse response,
        CancellationToken cancellationToken
    ) => _sender.Translate(attempted, e, response.Watch, cancellationToken);

    public void Dispose() => _transport.Dispose();

    private async Task<ApiCapabilities> ReadVersionAsync(CancellationToken cancellationToken)
    {
        const string attempted = "read the version";
        var request = ApiRequest.Get(attempted, ApiPath.Version) with { OutageTimeout = s_firstTimeout };
        var answer = await AskAsync(request, cancellationToken);
        try
        {
            var found = ApiCapabilities.Parse(answer);
            return found.IsSupported
                ? found
                : throw new ClusterException(
                    ClusterErrorKind.Unsupported,
                    $"cannot use {ClusterErrorMap.Name(Server)}: Kubernetes {found.Text} is older than {ApiCapabilities.Oldest}",
                    "restore the etcd snapshot instead; it does not need the API"
                );
        }
        catch (FormatException e)
        {
            throw Strange(attempted, e);
        }
    }

    public async Task<JsonObject> AskAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        var answer = await AnswerAsync(request, cancellationToken);
        try
        {
            return answer.ToJson();
        }
        catch (JsonException e)
        {
            throw Strange(request.Attempted, e);
        }
    }

    private ClusterException Strange(string attempted, Exception e) =>
        new(
            ClusterErrorKind.Other,
            $"cannot {attempted} on {ClusterErrorMap.Name(Server)}: {e.Message}",
            "check that the address in the kubeconfig is that of a Kubernetes API server",
            null,
            e
        );

    private ApiRequest Write(HttpMethod method, string attempted, string path, ReadOnlyMemory<byte> body, ApiWrite how)
    {
        if (how.DryRun && !Capabilities.DryRun)
        {
            throw new ClusterException(
                ClusterErrorKind.Unsupported,
                $"cannot {attempted} as a dry run: Kubernetes {Capabilities.Text} would apply the change",
                "do the dry run on a server of version 1.13 or later"
            );
        }

        var full = ApiPath.With(path, ("fieldManager", ApiWrite.FieldManager), ("dryRun", how.DryRun ? "All" : null));
        return new ApiRequest(attempted, method, full)
        {
            Body = body,
            Existing = how.Existing,
            MayBeMissing = true,
        };
    }
}
