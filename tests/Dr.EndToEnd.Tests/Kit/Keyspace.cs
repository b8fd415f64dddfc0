using System.Text.Json.Nodes;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Inspects any etcd cluster with stock <c>etcdctl</c>.</summary>
internal sealed record Keyspace(IReadOnlyList<string> Endpoints)
{
    /// <summary>A wrapper command for the tool: <c>nsenter …</c>.</summary>
    public IReadOnlyList<string> Prefix { get; init; } = [];

    /// <summary>Environment variables with the TLS credentials for the members; empty for plain HTTP.</summary>
    public IReadOnlyDictionary<string, string> Access { get; init; } = new Dictionary<string, string>();

    /// <summary>Every key with its value and its revisions, in the order of the keys.</summary>
    public async Task<IReadOnlyList<string>> KeysAsync(CancellationToken cancellationToken)
    {
        var all = await AskAsync(["get", "", "--from-key"], cancellationToken);
        return [.. all["kvs"]?.AsArray().Select(pair => pair!.ToJsonString()) ?? []];
    }

    // why: the lost member may have been the leader, and writes fail until a new one is elected
    public Task PutAsync(string key, CancellationToken cancellationToken) =>
        Waiting.UntilAsync(
            $"{key} is taken",
            Waiting.WaitTimeout,
            async token => (await EtcdctlAsync(["put", key, "now"], token)).ExitCode == 0,
            cancellationToken
        );

    public async Task<int> HealthyAsync(CancellationToken cancellationToken)
    {
        // why: an unhealthy member makes the tool fail, but must still be counted
        var result = await EtcdctlAsync(["endpoint", "health"], cancellationToken);
        return JsonNode.Parse(result.Output)!.AsArray().Count(member => (bool)member!["health"]!);
    }

    public async Task<IReadOnlyList<ulong>> LeadersAsync(CancellationToken cancellationToken) =>
        [
            .. (await AskAsync(["endpoint", "status"], cancellationToken))
                .AsArray()
                .Select(member => (ulong)member!["Status"]!["leader"]!)
                .Distinct(),
        ];

    public async Task<long> RevisionAsync(CancellationToken cancellationToken) =>
        (await AskAsync(["endpoint", "status"], cancellationToken))
            .AsArray()
            .Max(member => (long)member!["Status"]!["header"]!["revision"]!);

    /// <summary>The distinct hashes of the members: one if they all agree.</summary>
    public async Task<IReadOnlyList<uint>> HashesAsync(CancellationToken cancellationToken, long revision = 0)
    {
        var at = revision > 0 ? (string[])[$"--rev={revision}"] : [];
        var answer = await AskAsync(["endpoint", "hashkv", .. at], cancellationToken);
        return [.. answer.AsArray().Select(member => (uint)member!["HashKV"]!["hash"]!).Distinct()];
    }

    private async Task<JsonNode> AskAsync(string[] words, CancellationToken cancellationToken) =>
        JsonNode.Parse((await EtcdctlAsync(words, cancellationToken)).Succeeded().Output)!;

    private Task<ToolResult> EtcdctlAsync(string[] words, CancellationToken cancellationToken)
    {
        string[] command =
        [
            .. Prefix,
            StockTools.Etcdctl(EtcdVersion.V35),
            $"--endpoints={string.Join(',', Endpoints)}",
            "--write-out=json",
            .. words,
        ];
        return StockTools.RunAsync(
            command[0],
            command[1..],
            environment: new Dictionary<string, string>(Access) { ["ETCDCTL_API"] = "3" },
            cancellationToken: cancellationToken
        );
    }
}
