using Dr.Distributions.Model;
using Dr.EtcdObjects.Comparison;
using Dr.Json;
using Dr.Modules.Restores;
using Dr.Opening;
using Dr.Sources.Etcd.Capture;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Distributions.Tests;

/// <summary>Points of k3s on SQLite whose digests are valid, and from which the cluster cannot be rebuilt.</summary>
public sealed class ProofTests : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("k3s");
    private readonly PointFixture _points = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/bootstrap/0", "")]
    [InlineData("/bootstrap/of-a-later-token", "distribution.incomplete")]
    public async Task The_datastore_must_have_bootstrap_data_for_the_token(string key, string expected)
    {
        var source = await PointAsync(key, key);

        var findings = await new DistributionModule().CheckCompleteAsync(source, _folder.Path, Cancellation);

        Assert.Equal(expected, string.Concat(findings.Select(finding => finding.Code)));
    }

    [Theory]
    [InlineData("/a", "")]
    [InlineData("/b", "proof.keyspace-differs")]
    public async Task The_database_must_have_the_rows_of_the_snapshot(string keyInDatabase, string expected)
    {
        var source = await PointAsync("/a", keyInDatabase);

        var findings = await new RecordedKeyspace(source.Reader, _folder.Path, _points.Silent).CompareAsync(
            source.Point,
            Cancellation
        );

        Assert.Equal(expected, string.Concat(findings.Select(finding => finding.Code)));
    }

    public void Dispose()
    {
        _points.Dispose();
        _folder.Dispose();
    }

    private async Task<RestoreSource.FromPoint> PointAsync(string keyInSnapshot, string keyInDatabase)
    {
        using var snapshot = new MemoryStream();
        KineDatabase.Convert(await DatabaseAsync("first.db", keyInSnapshot), snapshot, Cancellation);
        var database = await File.ReadAllBytesAsync(await DatabaseAsync("second.db", keyInDatabase), Cancellation);
        var cluster = Captured.Material().Cluster with { Datastore = Datastore.Sqlite };
        var point = await _points.PointAsync(
            new BytesSource("etcd", ("etcd/snapshot.db", snapshot.ToArray()), ("etcd/state.db", database))
            {
                Facts = new()
                {
                    ["revision"] = 2,
                    ["dbSize"] = 1,
                    ["snapshotSize"] = 1,
                },
            },
            new BytesSource("distribution", ("distribution/cluster.json", DrJson.ToBytes(cluster)))
        );
        return new(point, new PointReader(_points.Store, _points.Layout, [_points.Identity]));
    }

    private async Task<string> DatabaseAsync(string name, string key)
    {
        var statements =
            $"CREATE TABLE kine (id INTEGER PRIMARY KEY, name, created, deleted, create_revision, prev_revision, value); INSERT INTO kine VALUES (2, '{key}', 1, 0, 0, 0, 'v')";
        (
            await StockTools.RunAsync("sqlite3", [_folder.File(name), statements], cancellationToken: Cancellation)
        ).Succeeded();
        return _folder.File(name);
    }
}
