using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>A backup of objects that is killed, disconnected, or very large.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class ObjectFaultTests
{
    private const int Large = 20;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_backup_killed_while_writing_a_list_leaves_neither_point_nor_list()
    {
        await using var server = await LargeAsync();
        await using var stage = ObjectStage.Create(server);
        await using var proxy = FaultProxy.Before(server.Address, server.Endpoint.Port);
        var fault = proxy.Add(ProxyFault.StallAfter(Large * 700_000, ProxyDirection.FromServer));
        stage.Read(Through(server, proxy));
        using (var backup = RunningProgram.Start(stage.Stage.Service("backup", Stage.Cluster)))
        {
            await Waiting.UntilAsync(
                "the large list stands still",
                TimeSpan.FromSeconds(60),
                _ => Task.FromResult(fault.Exercised > 0),
                Cancellation
            );
            Assert.Contains(OpenFiles(backup.Id), file => file.EndsWith(" (deleted)", StringComparison.Ordinal));
            Assert.Equal(137, (await backup.KillAsync(Cancellation)).ExitCode);
        }

        Assert.Empty(Directory.GetFileSystemEntries(stage.Stage.File("state/objects")));
        Assert.Empty(await StoreProof.HoldsOnlyWholePointsAsync(stage.Stage, Cancellation));
        proxy.Clear();
        await StoreProof.NextBackupIsUndisturbedAsync(stage.Stage, [], Cancellation);
    }

    [Fact]
    public async Task An_api_server_that_is_killed_and_restarted_mid_run_only_delays_the_backup()
    {
        await using var server = await LargeAsync();
        await using var stage = ObjectStage.Create(server);
        var before = await stage.ExportAsync(Cancellation);
        await using var proxy = FaultProxy.Before(server.Address, server.Endpoint.Port);
        // why: the rest of the list must not fit into the connection's buffers, which would deliver it after the server is killed
        var fault = proxy.Add(ProxyFault.StallAfter(Large * 100_000, ProxyDirection.FromServer));
        stage.Read(Through(server, proxy));

        var backup = stage.Stage.BackUpAsync(Cancellation);
        await Waiting.UntilAsync(
            "the large list stands still",
            TimeSpan.FromSeconds(60),
            _ => Task.FromResult(fault.Exercised > 0),
            Cancellation
        );
        await server.KillAsync(Cancellation);
        proxy.Clear();
        await server.StartAgainAsync(cancellationToken: Cancellation);

        var after = await stage.OpenAsync((await backup).AssertExitCode(0), Cancellation);
        Assert.True((long)after.Facts["traffic"]!["outages"]! > 0);
        Assert.Equal(Unchanged(before), Unchanged(after));
    }

    [Fact]
    public async Task Large_objects_and_many_of_them_fit_into_little_memory()
    {
        await using var server = await LargeAsync();
        await server.CreateAsync(ObjectDataset.ManyNamespaces(), Cancellation);
        await server.CreateAsync(ObjectDataset.Many(2000), Cancellation);
        await using var stage = ObjectStage.Create(server);
        stage.Stage.LimitHeap(140);

        var export = await stage.ExportAsync(Cancellation);

        Assert.True(export.Tar.Length > Large << 20);
        Assert.Equal(2000, export.Index.Count(entry => entry.Name.StartsWith("object-", StringComparison.Ordinal)));
    }

    private static async Task<ApiServer> LargeAsync()
    {
        var server = await ApiServer.StartAsync(new ApiServerOptions { Controllers = [] }, Cancellation);
        var text = string.Concat(Enumerable.Repeat("one line of a text that is long\n", 30_000));
        try
        {
            await server.CreateAsync(
                Enumerable
                    .Range(0, Large)
                    .Select(number =>
                        NewObject.ConfigMap(
                            "default",
                            $"large-{number:d2}",
                            new() { ["data"] = new JsonObject { ["text"] = text } }
                        )
                    ),
                Cancellation
            );
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    // why: a restarted server changes its own objects
    private static IEnumerable<(string, string?, string, Digest)> Unchanged(ObjectExport export) =>
        export
            .Index.Where(entry => entry.Type == "configmaps")
            .Select(entry => (entry.Type, entry.Namespace, entry.Name, entry.Sha256));

    private static string Through(ApiServer server, FaultProxy proxy)
    {
        var text = File.ReadAllText(server.Kubeconfig)
            .Replace(
                $"server: {server.Endpoint}",
                $"server: https://{proxy.Address}\n    tls-server-name: kubernetes.default.svc",
                StringComparison.Ordinal
            );
        var file = server.NewFile("held");
        File.Copy(server.Kubeconfig, file);
        File.WriteAllText(file, text);
        return file;
    }

    private static IReadOnlyList<string> OpenFiles(int process) =>
        [
            .. new DirectoryInfo($"/proc/{process}/fd")
                .GetFileSystemInfos()
                .Select(file => file.LinkTarget)
                .OfType<string>()
                .Where(target => target.Contains("/state/objects/", StringComparison.Ordinal)),
        ];
}
