using System.Diagnostics;
using System.Text.Json;
using Dr.Json;
using Dr.Segments;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing.Servers;
using static Dr.Sources.Volumes.Tests.Databases.Applications;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>A node with a real sshd, and the service as a process of its own, so that it can be killed and suspended.</summary>
public abstract class LogSite(SharedApiServer servers) : IAsyncLifetime
{
    private SshNode _node = null!;
    private Process? _service;

    private protected VolumeFixture Fixture { get; private set; } = null!;

    private protected SharedApiServer Servers => servers;

    private protected static CancellationToken Cancellation => VolumeFixture.Cancellation;

    private protected static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    /// <summary>Oldest first.</summary>
    private protected string[] Segments => SegmentsIn("store/dr/production/streams");

    /// <summary>The entry of the database in the last index but one, because the newest may still be locked.</summary>
    private protected StreamEnd? End =>
        SegmentsIn("store/dr/production/segments/databases") is [.., var file, _]
            ? HeaderOf(file).Index!.Streams.SingleOrDefault(end => end.Stream is not null)
            : null;

    public async ValueTask InitializeAsync()
    {
        Fixture = await VolumeFixture.StartAsync(servers);
        _node = await SshNode.WithContainersAsync();
        _node.Join(Fixture);
        await _node.ShellAsync("true");
        Fixture.Programs.Write(
            "ssh",
            $"#!/bin/sh\nexec /usr/bin/ssh -oHostKeyAlias=node -oUserKnownHostsFile={_node.PathOf("known_hosts")} \"$@\"\n"
        );
        await Fixture.ShellAsync("chmod +x ssh; touch service.log");
        Fixture.Programs.Reconfigure("    retention:", "    continuous: {every: 1s, databases: true}\n    retention:");
        Fixture.Programs.Reconfigure(
            "state: state",
            "state: state\nservice: {listen: 'http://127.0.0.1:0'}\nschedule: {backup: never, proof: never, prune: never, check: never, drill: never}"
        );
    }

    public async ValueTask DisposeAsync()
    {
        await KillServiceAsync();
        TestContext.Current.TestOutputHelper?.WriteLine($"{End}\n{await Fixture.ShellAsync("tail -n 15 service.log")}");
        await _node.DisposeAsync();
        Fixture.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static SegmentHeader HeaderOf(string file) =>
        JsonSerializer.Deserialize<SegmentHeader>(File.ReadLines(file).First(), DrJson.Line)!;

    private protected static Task UntilAsync(string what, Func<bool> condition) =>
        Waiting.UntilAsync(what, TimeSpan.FromMinutes(4), _ => Task.FromResult(condition()), Cancellation);

    private protected static Task PauseAsync(double seconds) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), TimeProvider.System, Cancellation);

    /// <summary>Each statement is a transaction.</summary>
    private protected static Task<string> SqlAsync(Workload server, string statements) =>
        server.RunAsync($"psql -XAtq -v ON_ERROR_STOP=1 <<'SQL'\n{statements}\nSQL");

    private protected string[] SegmentsIn(string folder) =>
        Directory.Exists(Fixture.PathOf(folder))
            ?
            [
                .. Directory
                    .GetFiles(Fixture.PathOf(folder), "*.seg", SearchOption.AllDirectories)
                    .Order(StringComparer.Ordinal),
            ]
            : [];

    private protected async Task AddClaimAsync(string claim)
    {
        await Fixture.AddAsync(claim);
        File.Delete(Fixture.PathOf($"{claim}/random"));
    }

    /// <summary>A followed server on the claim <c>data</c>, with an empty table <c>item</c>.</summary>
    private protected async Task<Workload> StartFollowedAsync(string version = "15", string? wal = null)
    {
        await AddClaimAsync("data");
        await InstallOnNodeAsync(version);
        var server = await StartPostgresAsync(
            Fixture,
            wal is null ? ["data"] : ["data", wal],
            wal is null ? "" : $"--waldir=/srv/{wal}/pg",
            version == "15" ? [] : OtherPostgres(Fixture, version)
        );
        await SqlAsync(server, "CREATE TABLE item (id int, filler text)");
        StartService();
        await CatchUpAsync();
        return server;
    }

    /// <summary>The containers mount their programs, so no backup stores them. The node has a mount namespace of its own.</summary>
    private protected async Task InstallOnNodeAsync(string version)
    {
        if (version != "15")
        {
            // Their path is compiled in.
            const string Target = "/opt/bitnami/postgresql";
            var cached = $"{TestCache.Folder}/postgresql/{version}";
            await _node.ShellAsync(
                $"sudo sh -ec 'mount -t tmpfs none /opt; mkdir -m 755 /opt/bitnami; cp -a {cached} {Target}; sed -i s,{cached},{Target.PadLeft(cached.Length, '/')},g {Target}/bin/postgres'"
            );
        }
    }

    private protected async Task ShareMountAsync(string folder) =>
        await _node.ShellAsync(
            $"sudo mount {await Fixture.ShellAsync($"findmnt -no SOURCE {folder}")} {Fixture.PathOf(folder)}"
        );

    private protected void StartService() =>
        _service = Process.Start(
            new ProcessStartInfo(
                "sh",
                [
                    "-c",
                    "exec \"$0\" run --config dr.yaml >>service.log 2>&1",
                    Path.Combine(AppContext.BaseDirectory, "dr-service"),
                ]
            )
            {
                WorkingDirectory = Fixture.Programs.Folder,
                Environment =
                {
                    ["PATH"] = $"{Fixture.Programs.Folder}:{Path.GetDirectoryName(StockTools.Restic)}:/usr/bin",
                },
            }
        );

    private protected Task SignalServiceAsync(string signal) => Fixture.ShellAsync($"kill -{signal} {_service!.Id}");

    private protected async Task KillServiceAsync()
    {
        using var service = Interlocked.Exchange(ref _service, null);
        service?.Kill();
        await (service?.WaitForExitAsync() ?? Task.CompletedTask);
    }

    /// <returns>A covered moment after all earlier commits, and before all later ones.</returns>
    private protected async Task<string> CatchUpAsync()
    {
        var called = Now;
        await UntilAsync(
            "the log continues a backup",
            () => End is { CoveredFrom: not null } end && end.Until > called
        );
        var moment = Now;
        await UntilAsync("the log is stored", () => End?.Until > moment);
        return RestoreMoment.Text(moment);
    }

    /// <summary>Restores all claims, starts the server, and queries it.</summary>
    private protected async Task<string> QueryAtAsync(
        Workload server,
        string at,
        string query = "SELECT count(*) FROM item",
        int exitCode = 0
    )
    {
        await server.KillAsync();
        await Fixture.RunAsync(exitCode, RestoreAt(at));
        await server.DockerAsync("start");
        await server.UntilAsync("pg_isready");
        return await SqlAsync(server, query);
    }

    private protected string RestoreAt(string at) =>
        $"dr-restore run latest --at {at} --inventory inventory.yaml --only volumes --select namespace/{Fixture.Space} --yes --json";
}
