using System.Text;
using System.Text.RegularExpressions;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>PostgreSQL. A database is a data directory, with all the databases of its server.</summary>
internal sealed partial class PostgreSqlEngine : DatabaseEngine
{
    public const string Control = "pg_control";
    public const string VersionFile = "PG_VERSION";

    public static PostgreSqlEngine Instance { get; } = new();

    public override bool Opens(Version server, Version files) => server.Major == files.Major;

    public override string Name => "PostgreSQL";

    public override IReadOnlyList<string> MarkerNames => [Control, VersionFile];

    public override IServerEngine Server { get; } = new PostgreSqlServer();

    public override IEngineCheck Check { get; } = new PostgreSqlCheck();

    public override IEngineClient Client { get; } = new PostgreSqlClients();

    public override IServerRecovery Recovery { get; } = new PostgreSqlRecovery();

    public override IEngineLog Log { get; } = new PostgreSqlLog();

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        from directory in files.DirectoriesWith(name => name == Control)
        where Path.GetFileName(directory) == "global"
        let data = FileSamples.DirectoryOf(directory)
        select new FoundDatabase(this, data)
        {
            Version = VersionOf(files, data),
            Identity = IdentifierOf(files.Find(Path.Combine(directory, Control))!),
        };

    // pg_upgrade renames the control file of the old directory.
    public override bool HasRemains(string database, IReadOnlyList<string> files) =>
        files.Any(file => FileScan.IsWithin(file, Path.Combine(database, "base/1")))
        && !files.Contains(Path.Combine(database, $"global/{Control}.old"));

    // The control file starts with the system identifier, which initdb chooses. Replicas have that of their primary.
    private static string? IdentifierOf(FileSample control) =>
        control.Head.Length >= sizeof(long) ? Convert.ToHexStringLower(control.Head, 0, sizeof(long)) : null;

    private static string? VersionOf(FileSamples files, string data)
    {
        var text = Encoding.ASCII.GetString(files.Find(Path.Combine(data, VersionFile))?.Head ?? []);
        return text.Split('\n').LastOrDefault(Number().IsMatch);
    }

    [GeneratedRegex("^[0-9.]+$")]
    private static partial Regex Number();
}
