using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Lists the databases on the volumes, how a backup will copy each, and which server its proof needs. It logs in to the servers, and changes nothing.</summary>
internal sealed class DatabaseCheck(VolumeOptions options, VolumeSurvey survey, SourceContext context, CheckList list)
{
    // For one engine on one volume.
    private const int MaxListed = 5;

    private readonly EnginePrograms _programs = new(context.Programs, new(context.Variable("PATH")), context.Clock);
    private readonly List<(WantedVolume Wanted, FoundDatabase Database)> _found = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var servers = await new ServerFinder(options, survey).FindAsync(survey.Wanted, cancellationToken);
        foreach (var server in servers)
        {
            await CheckAsync(server, cancellationToken);
        }

        foreach (var volumes in survey.Wanted.Where(wanted => wanted.Node is not null).GroupBy(wanted => wanted.Node))
        {
            try
            {
                await ScanAsync(volumes, servers, cancellationToken);
            }
            catch (DrException exception) when (GroupCopy.IsExpected(exception))
            {
                Add($"{volumes.Key}", $"not all of its volumes were searched: {exception.Message}");
            }
        }

        await CheckProgramsAsync(cancellationToken);
    }

    private async Task CheckProgramsAsync(CancellationToken cancellationToken)
    {
        var names = _found
            .Where(pair => !pair.Wanted.IgnoresDatabases)
            .Select(pair =>
                ($"{pair.Wanted.Volume.Name}:/{pair.Database.Path}", pair.Database.Engine, pair.Database.Version)
            );
        foreach (var server in await _programs.FindAllAsync(names, cancellationToken))
        {
            if (server.Path is null)
            {
                list.Find([
                    new Finding(
                        Severity.Notice,
                        Codes.Tools.Missing,
                        server.Name,
                        $"is not on this machine; it is needed for {server.Purpose}",
                        server.Hint
                    ),
                ]);
            }
        }
    }

    private async Task CheckAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        var wanted = survey.Wanted.Find(wanted => wanted.Volume == server.Data.Volume)!;
        try
        {
            var others = server.Volumes.Except([wanted.Volume.Name]).ToList();
            var login = await server.LogInAsync(cancellationToken);
            _found.Add((wanted, new(login.Engine, server.Data.Path, 0) { Version = login.Version }));
            Add(
                $"{wanted.Volume.Name}:/{server.Data.Path}",
                login.Method + (others.Count == 0 ? "" : $"; it also uses {string.Join(", ", others)}")
            );
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            AddPlain(wanted, server.Process.Engine, server.Data.Path, exception, isRunning: true);
        }
    }

    private async Task ScanAsync(
        IGrouping<string?, WantedVolume> volumes,
        List<DatabaseServer> servers,
        CancellationToken cancellationToken
    )
    {
        var host = await survey.ConnectAsync(volumes.Key, cancellationToken);
        var mounts = await KubeletMounts.ReadAsync(host, options.KubeletDirectory, cancellationToken);
        foreach (var (volume, directory) in mounts.Locate(volumes.Select(wanted => wanted.Volume)))
        {
            var wanted = volumes.First(wanted => wanted.Volume == volume);
            var running = servers.SelectMany(server => server.On(volume.Name, Consistency.Unknown)).ToList();
            var scan = await FileScan.RunAsync(host, directory, cancellationToken);
            _found.AddRange(scan.Databases.Select(found => (wanted, found)));
            foreach (
                var same in scan
                    .Databases.Where(found => !running.Exists(found.BelongsTo))
                    .GroupBy(found => found.Engine)
            )
            {
                same.Take(MaxListed).ToList().ForEach(found => AddFound(wanted, found));
                if (same.Count() > MaxListed)
                {
                    Add(
                        volume.Name,
                        $"{same.Count() - MaxListed} more of {same.Key}, which are copied in the same way"
                    );
                }
            }
        }
    }

    private void AddFound(WantedVolume wanted, FoundDatabase found)
    {
        if (found.Engine == SnapshotDatabase.Sqlite && wanted is { CopiesDatabases: true, Pause: null })
        {
            Add($"{wanted.Volume.Name}:/{found.Path}", "SQLite is copied under its own locks");
            return;
        }

        // Whether it is written to shows only during a backup.
        AddPlain(wanted, found.Engine, found.Path, VolumeConsistency.NoMechanism(found.Engine), isRunning: false);
    }

    private void AddPlain(WantedVolume wanted, string engine, string path, DrException why, bool isRunning)
    {
        var (name, reason) = (wanted.Volume.Name, why.Message.Replace("\n", ": ", StringComparison.Ordinal));
        var chosen =
            wanted.Hook is { } hook ? $"between the commands of {hook.Key}"
            : wanted.Pause is not null ? "while its pods are paused"
            : wanted.IgnoresDatabases ? "file by file, as volumes.ignoreDatabases says"
            : null;
        Add(
            $"{name}:/{path}",
            $"{engine} is copied {chosen ?? $"file by file, which is safe only while it is idle: {reason}"}"
        );
        if (chosen is null && isRunning)
        {
            var message = $"{engine} at /{path} will be copied file by file, and may then be unusable: {reason}";
            list.Find([new Finding(Severity.Warning, Codes.Volumes.Inconsistent, name, message, why.Hint)]);
        }
    }

    private void Add(string subject, string text) => list.Add(new CheckItem("database", subject, true, text, "", null));
}
