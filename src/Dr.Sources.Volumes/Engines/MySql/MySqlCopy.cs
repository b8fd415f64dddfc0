using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>
/// A physical backup of MariaDB or MySQL, which takes the place of the server's files in the snapshot. The engine's own tool writes it
/// into a temporary directory in the container, because only that tool follows the redo log, and rereads torn pages.
/// </summary>
/// <param name="answer">What the script printed.</param>
internal sealed partial class MySqlCopy(MySqlLogin login, StoredPart part, string folder, IReadOnlyList<string> answer)
    : IServerCopy
{
    public const string LogNumber = ".[0-9][0-9][0-9][0-9][0-9][0-9]";

    private static readonly string s_copy = EmbeddedScript.Read(typeof(MySqlCopy), "hold-copy.sh");
    private static readonly string s_withBackupTool = EmbeddedScript.Read(typeof(MySqlCopy), "copy-mariadb.sh");
    private static readonly string s_withClone = EmbeddedScript.Read(typeof(MySqlCopy), "copy-mysql.sh");

    // What the backup has itself, and the logs and positions that would not match it. A user's own files must not match.
    private static readonly string[] s_ofBoth =
    [
        "ibdata[0-9]",
        "ib_logfile[0-9]",
        "ibtmp[0-9]",
        "undo[0-9][0-9][0-9]",
        "undo_[0-9][0-9][0-9]",
        "*.ibu",
        "*.ibd",
        "*/*.ibd",
        $"*relay-bin*{LogNumber}",
        "*relay-bin*.index",
        "relay-log*.info",
        "tc.log",
        "galera.cache",
        "dr-restore.index",
        "dr-restore.position",
        "dr-restore.master*.info",
    ];

    private static readonly string[] s_ofMySql = ["#innodb_redo", "#innodb_temp", "#ib_*.dblwr", "#clone"];

    private static readonly string[] s_ofMariaDb =
    [
        "aria_log.[0-9]*",
        "ddl_recovery*.log",
        "#rocksdb",
        .. "frm par opt isl TRG TRN MAD MAI MYD MYI".Split(' ').Select(type => $"*/*.{type}"),
    ];

    public DatabaseServer Server => login.Server;

    public IEnumerable<(string Volume, string Pattern)> Excluded =>
        s_ofBoth
            .Concat(login.IsMariaDb ? s_ofMariaDb : s_ofMySql)
            .Concat(
                answer
                    .Select(line => line.Split(' ', 2))
                    .Where(words => words[0] == "omit")
                    .Select(words => ResticPattern.Literal(words[^1]))
            )
            .Select(Server.Data.Matching)
            .Concat(login.Logs.Where(log => log != login.KeptLogs?.Name).SelectMany(log => Named(log, LogNumber)))
            .Concat(login.Logs.SelectMany(log => Named(log, $"{LogNumber}.idx", ".state")))
            .Concat(login.LogIndexes.SelectMany(index => Named(index, "")));

    // The directory of its logs may also have the files of an application.
    public IEnumerable<(string Volume, string Prefix)> Owned =>
        [
            Server.Data.Prefix(""),
            .. from place in Server.Parts.Values
            from name in login.Logs.Select(log => $"{log}.").Concat(login.LogIndexes)
            select place.Prefix(name),
        ];

    /// <summary>Makes the backup, stores it, and removes it from the container.</summary>
    public static async Task<MySqlCopy> StartAsync(
        MySqlLogin login,
        SessionHost node,
        CancellationToken cancellationToken
    )
    {
        var places = (
            await MySqlSpace.MeasureAsync(login, node.Backup.Program, node.Folder, cancellationToken)
        ).Sufficient;
        foreach (var place in places.SkipLast(1))
        {
            try
            {
                return await CopyAsync(login, node, place, cancellationToken);
            }
            catch (SourceUnavailableException exception)
                when (exception.InnerException is NodeException { Kind: FailureKind.NoSpace })
            {
                // The redo log has made the copy larger than expected, or another process has used the space.
            }
        }

        return await CopyAsync(login, node, places[^1], cancellationToken);
    }

    public bool IsForeign(string volume, string path)
    {
        var (name, prefix) = Server.Data.Prefix("");
        return volume == name
            && path.StartsWith(prefix, StringComparison.Ordinal)
            && !ServerFile().IsMatch(path[prefix.Length..]);
    }

    // After a failover, the order of the copies is wrong.
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (login.Replication is not { Channels: [_, ..] before })
        {
            return;
        }

        var now = (await login.ReadReplicationAsync(cancellationToken))?.Channels ?? [];
        if (!now.Select(channel => channel.Host).SequenceEqual(before.Select(channel => channel.Host)))
        {
            throw new SourceUnavailableException("its primary changed during the backup", "run the backup again");
        }
    }

    public async Task FinishAsync(
        IReadOnlyDictionary<string, SnapshotEditor> editors,
        CancellationToken cancellationToken
    )
    {
        var editor = editors[Server.Data.Volume.Name];
        var scratch = await (await editor.OpenAsync(part, cancellationToken)).OpenAsync(folder, cancellationToken);
        var backup = await scratch.OpenAsync("data", cancellationToken);
        var data = await editor.OpenAsync(Server.Data.Path, cancellationToken);

        // A database that was created after the backup has left an empty directory, which would block its name.
        var lines = answer.Select(TreeName.KeyOf).ToHashSet();
        var createdLater = data.Keys.Where(key => !lines.Contains($"had {key}"));
        foreach (var key in createdLater)
        {
            if (await data.ChildAsync(key, cancellationToken) is { Keys: [] })
            {
                await data.RemoveKeyAsync(key, cancellationToken);
            }
        }

        await data.MergeAsync(backup, cancellationToken);
        if (login is { IsMariaDb: true, BinaryLogs: { } logs })
        {
            var directory = await editors[logs.Place.Volume.Name].OpenAsync(logs.Place.Path, cancellationToken);
            await directory.TakeAsync($"{logs.Name}.state", scratch, "state", cancellationToken);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    // A name at the top without an extension is a schema, or a file of InnoDB.
    [GeneratedRegex(
        """
            ^[^./]*$ | (^|/)[.\#] | (^|/)(ib_|ibdata|ibtmp|undo|aria_log)[^/]*$
            | \.(\d+|ib[dz]|ibu|isl|frm|par|opt|sdi|cf[gp]|TR[GN]|TMD|TMM|M[AY][DI]|MRG|CS[VMN]|AR[ZM]|log|err|index|idx|info|state|dat|cache|cnf|pid|sock|lock|tmp|incomplete)~?$
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex ServerFile();

    // The logs may have a directory or a volume of their own.
    private IEnumerable<(string Volume, string Pattern)> Named(string name, params IEnumerable<string> suffixes) =>
        from place in Server.Parts.Values
        from suffix in suffixes
        select place.Matching(ResticPattern.Literal(name) + suffix);

    private static async Task<MySqlCopy> CopyAsync(
        MySqlLogin login,
        SessionHost node,
        ReserveSpace place,
        CancellationToken cancellationToken
    )
    {
        var script = MySqlLogin.Client + (login.IsMariaDb ? s_withBackupTool : s_withClone) + s_copy;
        var program = login.Server.Process.Enter(script) with { IsExpendable = true };
        await using var session = await CopySession.StartAsync(node, place, program, cancellationToken);
        var mounted = place.MountedIn is null ? "no" : "yes";
        var index = login.KeptLogs is { } logs ? Path.Join(logs.Place.Seen, logs.Index) : "";
        var variables =
            $"{login.Variables} scratch={SshCommandLine.Quote(session.ScratchPath)} mounted={mounted} index={SshCommandLine.Quote(index)}";
        var answer = await session.ExchangeAsync(variables, cancellationToken);
        var part = await session.StoreAsync([session.Scratch], cancellationToken);
        return new MySqlCopy(login, part, session.Scratch, answer);
    }
}
