using Dr.Errors;
using Dr.Sources.Etcd.Client.Wire;
using Dr.Sources.Etcd.Snapshots;
using Google.Protobuf;
using Microsoft.Data.Sqlite;

namespace Dr.Sources.Etcd.Capture;

/// <summary>
/// The SQLite database in which k3s keeps the keys of etcd, through kine. Each row of the table <c>kine</c> is one change of one key,
/// and its id is the revision. A compaction deletes old rows, as in etcd.
/// </summary>
public static class KineDatabase
{
    // kine records its last compaction in the row of this name.
    private const string Compacted = "SELECT coalesce(max(prev_revision), 0) FROM kine WHERE name = 'compact_rev_key'";
    private const string Rows =
        "SELECT id, CAST(name AS BLOB), created, deleted, create_revision, CAST(coalesce(value, '') AS BLOB) FROM kine WHERE name != 'compact_rev_key' ORDER BY id";

    private const string Bumping = """
        DELETE FROM kine WHERE name = $name;
        INSERT INTO kine (id, name, created, deleted, create_revision, prev_revision, lease, value) VALUES ($id, $name, 1, 0, 0, 0, 0, $value);
        UPDATE kine SET prev_revision = $id WHERE id = (SELECT max(id) FROM kine WHERE name = 'compact_rev_key')
        """;

    private const int Corrupt = 11;
    private const int NotADatabase = 26;
    private const int NoSuchTable = 1;

    /// <summary>
    /// Applies the WAL to the file, lets SQLite check it, and writes its rows as a snapshot of etcd with the same revisions. The same rows
    /// always give the same bytes. Leases are left out, so no key of the snapshot expires.
    /// </summary>
    /// <param name="path">A private copy, which is changed.</param>
    /// <param name="snapshot">Empty, seekable and readable.</param>
    /// <returns>The revision of the snapshot.</returns>
    /// <exception cref="IntegrityException">It is damaged, or is not a database of kine.</exception>
    public static long Convert(string path, Stream snapshot, CancellationToken cancellationToken) =>
        Use(
            path,
            database =>
            {
                Ask(database, "PRAGMA wal_checkpoint(TRUNCATE)");
                return $"{Ask(database, "PRAGMA integrity_check(1)")}" is var verdict && verdict == "ok"
                    ? Write(database, new BoltWriter(snapshot), cancellationToken)
                    : throw Damaged(verdict.ReplaceLineEndings(" "));
            }
        );

    /// <summary>Raises the revision of a private copy and marks it compacted, by adding one key. kine continues after its highest id.</summary>
    public static void Bump(string path, long revision, string key, byte[] value) =>
        Use(
            path,
            database =>
            {
                using var command = new SqliteCommand(Bumping, database);
                command.Parameters.AddWithValue("$id", revision);
                command.Parameters.AddWithValue("$name", key);
                command.Parameters.AddWithValue("$value", value);
                return command.ExecuteNonQuery();
            }
        );

    private static T Use<T>(string path, Func<SqliteConnection, T> use)
    {
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Mode = SqliteOpenMode.ReadWrite,
            Pooling = false,
        };
        try
        {
            using var database = new SqliteConnection(settings.ConnectionString);
            database.Open();
            return use(database);
        }
        catch (SqliteException exception)
        {
            throw exception.SqliteErrorCode is Corrupt or NotADatabase or NoSuchTable
                ? Damaged(exception.Message)
                : new DrException(
                    ErrorCode.Failed,
                    $"cannot read {path}: {exception.Message}",
                    "check the free space and the permissions there",
                    exception
                );
        }
    }

    private static long Write(SqliteConnection database, BoltWriter writer, CancellationToken cancellationToken)
    {
        var (versions, revision) = (new Dictionary<ByteString, long>(), 0L);
        using var command = new SqliteCommand(Rows, database);
        using var row = command.ExecuteReader();
        while (row.Read())
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (id, isDeleted) = (row.GetInt64(0), row.GetBoolean(3));
            var record = new KeyValue { Key = ByteString.CopyFrom(row.GetFieldValue<byte[]>(1)) };
            if (!isDeleted)
            {
                record.Version = versions[record.Key] = versions.GetValueOrDefault(record.Key) + 1;
                (record.CreateRevision, record.ModRevision) = (row.GetBoolean(2) ? id : row.GetInt64(4), id);
                record.Value = ByteString.CopyFrom(row.GetFieldValue<byte[]>(5));
            }
            // kine fills unused revisions with deletions of keys that never existed. etcd has no such records.
            else if (!versions.Remove(record.Key))
            {
                continue;
            }

            writer.Add(new KeyRevision(revision = id, isDeleted).KeyOf(0), record.ToByteArray());
        }

        writer.EndBucket(KeyBucket.Name);
        if (Math.Min((long)Ask(database, Compacted)!, revision) is > 0 and var compacted)
        {
            writer.Add("finishedCompactRev"u8, KeyRevision.Write(compacted));
            writer.Add("scheduledCompactRev"u8, KeyRevision.Write(compacted));
        }

        writer.EndBucket(KeyBucket.Meta);
        writer.End();
        return revision;
    }

    private static object? Ask(SqliteConnection database, string question)
    {
        using var command = new SqliteCommand(question, database);
        return command.ExecuteScalar();
    }

    private static IntegrityException Damaged(string why) =>
        new(
            $"cannot use the SQLite database of k3s: {why}",
            "check that etcd.sqlite in dr.yaml names state.db; if the server's file is damaged, restore an older point"
        );
}
