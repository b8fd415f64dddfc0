using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Sources.Etcd.Browsing;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Changes;
using Dr.Sources.Etcd.Snapshots;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests;

/// <summary>A database with kine's table, written by the stock <c>sqlite3</c>.</summary>
public sealed class KineTests : IDisposable
{
    private const string Schema = """
        PRAGMA journal_mode = WAL;
        CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, created INTEGER, deleted INTEGER, create_revision INTEGER,
          prev_revision INTEGER, lease INTEGER, value BLOB, old_value BLOB);
        CREATE INDEX kine_name_index ON kine (name);
        """;

    private readonly TestFolder _folder = TestFolder.Create("kine");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Database => _folder.File("state.db");

    [Fact]
    public async Task The_snapshot_has_the_current_rows_with_their_revisions()
    {
        await SqlAsync(
            Schema
                + """
                INSERT INTO kine VALUES (1, 'compact_rev_key', 1, 0, 0, 6, 0, x'', NULL), (5, '/a', 0, 0, 2, 2, 0, 'old', NULL),
                  (7, '/gone', 1, 0, 0, 0, 0, 'x', NULL), (8, 'gap-8', 0, 1, 0, 0, 0, NULL, NULL), (9, '/a', 0, 0, 2, 5, 0, x'6e00ff', 'old'),
                  (10, '/gone', 0, 1, 7, 7, 0, 'x', 'x'), (11, '/empty', 1, 0, 0, 0, 3600, NULL, NULL);
                """
        );

        var snapshot = await CopyAsync("copy");

        var (facts, keys) = (SnapshotInspector.Inspect(snapshot, Cancellation), new List<string>());
        KeyHistory.Visit(
            snapshot,
            facts.Revision,
            (key, value) => keys.Add($"{key}={Convert.ToHexString(value)}"),
            Cancellation
        );
        Assert.Equal(["/a=6E00FF", "/empty="], keys);
        Assert.Equal((11, 6), (facts.Revision, facts.Compaction.Newest));
    }

    [Fact]
    public async Task A_bump_adds_one_key_to_both_forms_and_marks_them_compacted()
    {
        await SqlAsync(
            Schema
                + "INSERT INTO kine VALUES (1, 'compact_rev_key', 1, 0, 0, 0, 0, x'', NULL), (2, '/a', 1, 0, 0, 0, 0, 'x', NULL), (3, '/mark', 1, 0, 0, 0, 0, 'old', NULL);"
        );
        await using (var bumped = LocalFiles.CreateReadable(_folder.File("bumped.db")))
        {
            SnapshotBump.Write(await CopyAsync("before"), bumped, 900, "/mark", [1], Cancellation);
        }

        KineDatabase.Bump(Database, 900, "/mark", [1]);

        Assert.All(
            [
                SnapshotInspector.Inspect(_folder.File("bumped.db"), Cancellation),
                SnapshotInspector.Inspect(await CopyAsync("after"), Cancellation),
            ],
            facts => Assert.Equal((900, 900, 2), (facts.Revision, facts.Compaction.Newest, facts.LiveKeys))
        );
    }

    // Each transaction replaces the only row of a key, so every state has 500 keys.
    [Fact]
    public async Task Every_copy_of_a_busy_database_is_a_state_that_existed()
    {
        await SqlAsync(
            Schema
                + "INSERT INTO kine SELECT NULL, '/k' || value, 1, 0, 0, 0, 0, randomblob(8000), NULL FROM generate_series(0, 499);"
        );
        const string Writer = """
            { echo 'PRAGMA wal_autocheckpoint = 20; PRAGMA synchronous = OFF;'; n=0
              while [ ! -e "$1.stop" ]; do n=$((n + 1))
                echo "BEGIN; DELETE FROM kine WHERE name = '/k$((n % 500))'; INSERT INTO kine VALUES (NULL, '/k$((n % 500))', 1, 0, 0, 0, 0, randomblob(8000), NULL); COMMIT;"
              done
            } | sqlite3 -bail "$1"
            """;
        var writer = new LocalHost("here", TimeProvider.System).RunAsync(
            HostCommand.Shell(Writer, Database),
            Cancellation
        );

        var copies = new List<SnapshotFacts>();
        while (copies.DistinctBy(copy => copy.Revision).Count() < 5 && !writer.IsCompleted)
        {
            copies.Add(SnapshotInspector.Inspect(await CopyAsync($"copy-{copies.Count}"), Cancellation));
        }

        await File.WriteAllTextAsync($"{Database}.stop", "", Cancellation);
        (await writer).Required("write", "here");
        Assert.All(copies, copy => Assert.Equal(500, copy.LiveKeys));
        Assert.Empty(Directory.GetDirectories(_folder.Path, ".dr-copy-*"));
    }

    [Fact]
    public async Task A_database_that_is_gone_or_damaged_is_refused()
    {
        await Assert.ThrowsAsync<SourceUnavailableException>(() => CopyAsync("gone"));
        await SqlAsync(Schema + "INSERT INTO kine (id, name, created, deleted) VALUES (2, '/registry/a', 1, 0);");
        var bytes = await File.ReadAllBytesAsync(Database, Cancellation);
        // The last occurrence is in the index, which no row of the snapshot is read from.
        bytes[bytes.AsSpan().LastIndexOf("/registry/a"u8) + 1] ^= 1;
        await File.WriteAllBytesAsync(Database, bytes, Cancellation);

        await Assert.ThrowsAsync<IntegrityException>(() => CopyAsync("damaged"));
    }

    public void Dispose() => _folder.Dispose();

    private async Task SqlAsync(string statements) =>
        (
            await StockTools.RunAsync("sqlite3", ["-bail", Database, statements], cancellationToken: Cancellation)
        ).Succeeded();

    private async Task<string> CopyAsync(string name)
    {
        var folder = _folder.SubFolder(name);
        var host = new LocalHost("here", TimeProvider.System);
        var node = await NodeProgram.InstallAsync(host, _folder.File("node"), Cancellation);
        await KineDownload.RunAsync(node, Database, folder, Cancellation);
        await using var snapshot = LocalFiles.CreateReadable($"{folder}/snapshot.db");
        KineDatabase.Convert($"{folder}/state.db", snapshot, Cancellation);
        return snapshot.Name;
    }
}
