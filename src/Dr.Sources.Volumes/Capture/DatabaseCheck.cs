using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Checks;
using Dr.Modules.Nodes;
using Dr.Modules.Sources;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Images;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Lists the databases on the volumes, how a backup will copy each, and which server its proof needs. It sends dr-node to the nodes, logs in to the servers, and changes no data.</summary>
internal sealed class DatabaseCheck(VolumeOptions options, VolumeSurvey survey, SourceContext context, CheckList list)
{
    // For one engine on one volume.
    private const int MaxListed = 5;

    private readonly EnginePrograms _programs = new(context.Programs, new(context.Variable("PATH")), context.Clock);
    private readonly List<(WantedVolume Wanted, FoundDatabase Database)> _found = [];

    // The databases whose proof needs no server on this machine.
    private readonly HashSet<(string Volume, string Path)> _withOwnPrograms = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var servers = await new ServerFinder(options, survey).FindAsync(survey.Wanted, cancellationToken);
        foreach (var server in servers)
        {
            await CheckAsync(server, cancellationToken);
            if (await HasOwnProgramsAsync(server, cancellationToken))
            {
                _withOwnPrograms.Add((server.Data.Volume.Name, server.Data.Path));
            }
        }

        var byNode = survey.Wanted.Where(wanted => wanted.Node is not null).GroupBy(wanted => wanted.Node);
        foreach (var volumes in byNode)
        {
            try
            {
                await ScanAsync(volumes, servers, cancellationToken);
            }
            catch (DrException exception) when (GroupCopy.IsExpected(exception))
            {
                Add($"{volumes.Key}", $"not all of its volumes were searched: {OneLine(exception)}");
            }
        }

        await CheckProgramsAsync(cancellationToken);
    }

    private static async Task<bool> HasOwnProgramsAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        try
        {
            return CheckPrograms.WhyNotOwn((await ImageSelection.ListAsync(server, cancellationToken)).Cpu) is null;
        }
        catch (Exception exception) when (exception is NoImageException or HostException)
        {
            return false;
        }
    }

    private async Task CheckProgramsAsync(CancellationToken cancellationToken)
    {
        _withOwnPrograms.UnionWith(
            from wanted in survey.Wanted
            from database in wanted.Earlier?.Databases ?? []
            where CheckPrograms.WhyNotOwn(database) is null
            select (wanted.Volume.Name, database.Path)
        );
        var names = _found
            .Where(pair => !pair.Wanted.IgnoresDatabases)
            .Where(pair => !_withOwnPrograms.Contains((pair.Wanted.Volume.Name, pair.Database.Path)))
            .Select(pair =>
                ($"{pair.Wanted.Volume.Name}:/{pair.Database.Path}", pair.Database.Engine, pair.Database.Version)
            );
        foreach (var server in await _programs.FindAllAsync(names, cancellationToken))
        {
            if (server.Programs is null)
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
            _found.Add((wanted, new(login.Engine, server.Data.Path) { Version = login.Version }));
            await CheckSpaceAsync(wanted, server, login, cancellationToken);
            Add(
                $"{wanted.Volume.Name}:/{server.Data.Path}",
                login.Method + (others.Count == 0 ? "" : $"; it also uses {string.Join(", ", others)}")
            );
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            AddPlain(wanted, server.Engine, server.Data.Path, exception);
        }
    }

    private async Task CheckSpaceAsync(
        WantedVolume wanted,
        DatabaseServer server,
        IServerLogin login,
        CancellationToken cancellationToken
    )
    {
        var node = await survey.Site.InstallNodeProgramAsync(server.Process.NodeName, cancellationToken);
        var warning = await login.CheckSpaceAsync(node, options.Directory, cancellationToken);
        if (warning is null)
        {
            return;
        }

        var fallback = wanted.Pause is null ? "file by file" : "while its pods are paused";
        var reason = warning.Message.Replace("\n", ": ", StringComparison.Ordinal);
        var message = $"{login.Engine.Name} at /{server.Data.Path} will be copied {fallback} if it grows: {reason}";
        var severity = wanted.Pause is null ? Severity.Warning : Severity.Notice;
        list.Find([new Finding(severity, Codes.Volumes.Inconsistent, wanted.Volume.Name, message, warning.Hint)]);
    }

    private async Task ScanAsync(
        IGrouping<string?, WantedVolume> volumes,
        List<DatabaseServer> servers,
        CancellationToken cancellationToken
    )
    {
        var node = await survey.Site.InstallNodeProgramAsync(volumes.Key, cancellationToken);
        var mounts = await KubeletMounts.ReadAsync(node.Host, options.KubeletDirectory, cancellationToken);
        foreach (var (volume, directory) in mounts.Locate(volumes.Select(wanted => wanted.Volume)))
        {
            var wanted = volumes.First(wanted => wanted.Volume == volume);
            var running = servers.SelectMany(server => server.On(volume.Name, Consistency.Unknown)).ToList();
            var databases = await SearchAsync(node, wanted, directory, cancellationToken);
            _found.AddRange(databases.Select(found => (wanted, found)));
            var byEngine = databases.Where(found => !running.Exists(found.BelongsTo)).GroupBy(found => found.Engine);
            foreach (var same in byEngine)
            {
                AddAll(wanted, [.. same]);
            }
        }
    }

    /// <summary>A volume that cannot be searched does not keep the others from it.</summary>
    private async Task<IReadOnlyList<FoundDatabase>> SearchAsync(
        NodeProgram node,
        WantedVolume wanted,
        string directory,
        CancellationToken cancellationToken
    )
    {
        var volume = wanted.Volume;
        try
        {
            await using var session = node.Start(new SessionOptions());
            await session.RequestAsync(new OpenVolume(directory, IsMount: volume.Path is null), cancellationToken);
            var (scan, _) = await FileScan.RunAsync(
                session,
                options.Engines,
                wanted.LeftOut.Skipped,
                isBaseline: false,
                _ => { },
                cancellationToken
            );
            return scan.Databases;
        }
        catch (NodeException exception)
        {
            // The check of its node reports a missing directory.
            if (exception.Kind != FailureKind.NotFound)
            {
                Add(volume.Name, $"it was not searched: {OneLine(exception)}");
            }

            return [];
        }
    }

    /// <param name="databases">Of one engine.</param>
    private void AddAll(WantedVolume wanted, List<FoundDatabase> databases)
    {
        foreach (var found in databases.Take(MaxListed))
        {
            AddFound(wanted, found);
        }

        if (databases.Count > MaxListed)
        {
            var more = $"{databases.Count - MaxListed} more of {databases[0].Engine.Name}";
            Add(wanted.Volume.Name, $"{more}, which are copied in the same way");
        }
    }

    private void AddFound(WantedVolume wanted, FoundDatabase found)
    {
        if (found.Engine.FileCopy is { } copy && wanted is { CopiesDatabases: true, Pause: null })
        {
            Add($"{wanted.Volume.Name}:/{found.Path}", copy.Method);
            return;
        }

        AddPlain(wanted, found.Engine, found.Path, null);
    }

    /// <param name="why">Why its running server cannot be copied by its own mechanism; null if it has no such server.</param>
    private void AddPlain(WantedVolume wanted, DatabaseEngine engine, string path, DrException? why)
    {
        var name = wanted.Volume.Name;
        var reason = why is null ? "" : $": {OneLine(why)}";
        var chosen = wanted switch
        {
            { Hook: { } hook } => $"between the commands of {hook.Key}",
            { Pause: not null } => "with the other files, and while its pods are paused if it is too busy for that",
            { IgnoresDatabases: true } => "file by file, as volumes.ignoreDatabases says",
            _ => null,
        };
        Add(
            $"{name}:/{path}",
            $"{engine.Name} is copied {chosen ?? $"with the other files, as a crash would leave them{reason}"}"
        );
        if (chosen is null && why is not null && !wanted.MayBeInconsistent)
        {
            var message = $"{engine.Name} at /{path} will be copied file by file, and may then be unusable{reason}";
            list.Find([new Finding(Severity.Warning, Codes.Volumes.Inconsistent, name, message, why.Hint)]);
        }
    }

    private static string OneLine(DrException exception) =>
        exception.Message.Replace("\n", ": ", StringComparison.Ordinal);

    private void Add(string subject, string text) => list.Add(new CheckItem("database", subject, true, text, "", null));
}
