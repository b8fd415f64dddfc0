using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>The servers of <c>eng/nosql.sh</c>, in a container with the claim <c>data</c> as its working directory.</summary>
internal static class CachedServers
{
    public const string Valkey = "valkey-server-9.0.3";
    public const string Redis = "redis-server-8.6.2";
    public const string OldRedis = "redis-server-6.2.6";
    public const string MongoDb = "mongodb-8.0.23";
    public const string NewMongoDb = "mongodb-8.3.7";

    private static readonly string[] s_options = ["--env=PATH=/opt/server/bin:/usr/bin", "--workdir=/srv/data"];

    /// <summary>The programs are mounted, so no backup stores them, and a proof uses them as installed ones.</summary>
    public static Task<Workload> StartInstalledAsync(
        VolumeFixture lab,
        string package,
        string script,
        params string[] options
    )
    {
        lab.Programs.Reconfigure("databaseServers: [", $"databaseServers: [{FolderOf(package)}/bin, ");
        string[] all = [.. s_options, $"--volume={FolderOf(package)}:/opt/server:ro", .. options];
        return Workload.StartImageAsync(lab, NamedContainer.Image, ["data"], script, all);
    }

    /// <summary>The programs are part of the container, and a proof has no others.</summary>
    /// <param name="setup">Runs as root, before the script.</param>
    public static async Task<Workload> StartOwnAsync(
        VolumeFixture lab,
        string package,
        string setup,
        string script,
        params string[] options
    )
    {
        var waiting = $"until [ -e /ready ]; do sleep 0.1; done; {script}";
        var server = await Workload.StartImageAsync(
            lab,
            NamedContainer.Image,
            ["data"],
            waiting,
            [.. s_options, .. options]
        );
        await lab.ShellAsync($"docker cp {FolderOf(package)} {await server.IdAsync()}:/opt/server");
        await server.RunAsRootAsync($"{setup}\ntouch /ready");
        return server;
    }

    private static string FolderOf(string package)
    {
        var program = package is MongoDb or NewMongoDb ? "/bin/mongod" : "/bin/redis-cli";
        return TestCache.Require($"nosql/{package}{program}", "eng/nosql.sh")[..^program.Length];
    }
}
