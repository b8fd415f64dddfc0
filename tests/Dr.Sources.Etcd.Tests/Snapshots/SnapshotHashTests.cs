using Dr.Sources.Etcd.Snapshots;
using Dr.Testing;

namespace Dr.Sources.Etcd.Tests.Snapshots;

public sealed class SnapshotHashTests : IDisposable
{
    private const long Bump = 1_000_000_000;

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("3.5.16", false)]
    [InlineData("3.5.16", true)]
    [InlineData("3.4.23", false, Traits = [Tier.Name, Tier.Slow])]
    [InlineData("3.4.23", true, Traits = [Tier.Name, Tier.Slow])]
    public async Task The_hash_of_a_file_equals_that_of_its_source_and_of_a_restore_from_it(
        string version,
        bool compacted
    )
    {
        var binary = EtcdBinary.Of(version);
        var source = await Capture(
            binary,
            async server =>
            {
                await Workload.Write(server);
                if (compacted)
                {
                    await Workload.CompactAtTombstone(server);
                    await server.Delete("/registry/pods/default/after");
                }
            }
        );

        Assert.Equal(source, SnapshotHash.OfSource(_folder["file"], source.Revision, source.CompactRevision));
        Assert.Equal(source, SnapshotHash.OfRestored(_folder["file"]));
        await using var restored = await EtcdServer.Restore(binary, _folder["file"], _folder["restored"]);
        Assert.Equal(source, await restored.Hash());
    }

    [Fact]
    public async Task The_hash_after_a_bumped_restore_is_computed_from_the_file()
    {
        await Capture(EtcdBinary.V35, server => Workload.Write(server));
        var expected = SnapshotHash.OfRestored(_folder["file"], Bump);

        await using var restored = await EtcdServer.Restore(EtcdBinary.V35, _folder["file"], _folder["restored"], Bump);

        Assert.Equal(expected, await restored.Hash());
        await restored.Put("/registry/pods/default/canary", "new");
        Assert.NotEqual(expected, await restored.Hash());
        Assert.Equal(expected, await restored.Hash(expected.Revision));
    }

    [Fact]
    public async Task The_hash_after_a_bumped_restore_is_the_same_once_the_compaction_has_run()
    {
        await Capture(EtcdBinary.V35, server => Workload.Write(server));
        var expected = SnapshotHash.OfRestored(_folder["file"], Bump);
        var records = SnapshotInspector.Inspect(_folder["file"]).Records;
        await using var restored = await EtcdServer.Restore(EtcdBinary.V35, _folder["file"], _folder["restored"], Bump);

        var after = await UntilCompacted(restored);

        Assert.True(after.Records < records);
        Assert.Equal(expected, await restored.Hash(expected.Revision));
        Assert.Equal(expected, SnapshotHash.OfSource(_folder["later"], expected.Revision, expected.CompactRevision));
    }

    [Fact]
    public async Task A_cluster_can_be_bumped_a_second_time()
    {
        await Capture(EtcdBinary.V35, server => Workload.Write(server));
        await using (var first = await EtcdServer.Restore(EtcdBinary.V35, _folder["file"], _folder["first"], Bump))
        {
            await first.Put("/registry/pods/default/between", "v");
            await first.Ctl("snapshot", "save", _folder["again"]);
        }

        var expected = SnapshotHash.OfRestored(_folder["again"], 7);
        await using var second = await EtcdServer.Restore(EtcdBinary.V35, _folder["again"], _folder["second"], 7);

        Assert.Equal(expected, await second.Hash());
    }

    [Theory]
    [InlineData("3.5.16")]
    [InlineData("3.4.23", Traits = [Tier.Name, Tier.Slow])]
    public async Task A_source_that_was_compacted_after_the_snapshot_can_still_be_compared(string version)
    {
        await using var server = await EtcdServer.Start(EtcdBinary.Of(version), _folder["source"]);
        await Workload.Write(server);
        await server.Ctl("snapshot", "save", _folder["file"]);
        var captured = SnapshotInspector.Inspect(_folder["file"]).Revision;

        await server.Compact(captured - 20);
        await server.Put("/registry/pods/default/later", "v");
        var answer = await server.Hash(captured);

        Assert.Equal(captured - 20, answer.CompactRevision);
        Assert.Equal(answer, SnapshotHash.OfSource(_folder["file"], captured, answer.CompactRevision));
    }

    [Theory]
    [InlineData("3.5.16")]
    [InlineData("3.4.23", Traits = [Tier.Name, Tier.Slow])]
    public async Task The_file_has_a_hash_for_every_revision_that_its_source_still_has(string version)
    {
        await using var server = await EtcdServer.Start(EtcdBinary.Of(version), _folder["source"]);
        await Workload.Write(server);
        await server.Compact(50);
        await server.Ctl("snapshot", "save", _folder["file"]);

        for (var revision = 51L; revision < 80; revision += 7)
        {
            Assert.Equal(await server.Hash(revision), SnapshotHash.OfSource(_folder["file"], revision, 50));
        }
    }

    [Theory]
    [InlineData("3.5.16")]
    [InlineData("3.4.23", Traits = [Tier.Name, Tier.Slow])]
    public async Task A_keyspace_in_which_everything_was_deleted_has_a_hash_too(string version)
    {
        var source = await Capture(
            EtcdBinary.Of(version),
            async server =>
            {
                await server.Put("a", "1");
                await server.Put("b", "1");
                await server.Delete("a");
                await server.Compact(await server.Revision());
                await server.Delete("b");
            }
        );

        Assert.Equal(source, SnapshotHash.OfSource(_folder["file"], source.Revision, source.CompactRevision));
    }

    [Theory]
    [InlineData("3.5.16")]
    [InlineData("3.4.23", Traits = [Tier.Name, Tier.Slow])]
    public async Task An_empty_cluster_has_a_hash_too(string version)
    {
        var source = await Capture(EtcdBinary.Of(version), _ => Task.CompletedTask);

        Assert.Equal(source, SnapshotHash.OfRestored(_folder["file"]));
        Assert.Equal(new KeyspaceHash(source.Hash, 1, Compaction.Never), source);
    }

    [Fact]
    public async Task A_database_whose_compaction_is_only_scheduled_hashes_as_if_it_had_run()
    {
        await Capture(EtcdBinary.V35, server => Workload.Write(server));
        await EtcdServer.RestoreOnly(EtcdBinary.V35, _folder["file"], _folder["restored"], Bump);
        var database = Path.Combine(_folder["restored"], "member", "snap", "db");

        var compaction = SnapshotInspector.Inspect(database).Compaction;

        Assert.True(compaction.Scheduled > Bump);
        Assert.Equal(Compaction.Never, compaction.Finished);
        Assert.Equal(SnapshotHash.OfRestored(_folder["file"], Bump), SnapshotHash.OfRestored(database));
    }

    [Fact]
    public async Task Etcd_returns_an_older_compact_revision_for_a_just_compacted_revision()
    {
        await using var server = await EtcdServer.Start(EtcdBinary.V35, _folder["source"]);
        await Workload.Write(server);
        var compacted = await Workload.CompactAtTombstone(server);

        // why: this is the reason for the remark on SnapshotHash; if etcd changes, update the remark
        Assert.Equal(Compaction.Never, (await server.Hash(compacted)).CompactRevision);
        Assert.Equal(compacted, (await server.Hash()).CompactRevision);
    }

    [Fact]
    public async Task A_revision_that_the_file_does_not_cover_is_refused()
    {
        var source = await Capture(
            EtcdBinary.V35,
            async server =>
            {
                await Workload.Write(server);
                await server.Compact(await server.Revision() - 3);
            }
        );

        void Refused(long at, long compacted) =>
            Assert.Throws<ArgumentOutOfRangeException>(() => SnapshotHash.OfSource(_folder["file"], at, compacted));

        Refused(source.Revision + 1, source.CompactRevision);
        Refused(source.CompactRevision - 1, source.CompactRevision);
        Refused(source.Revision, source.CompactRevision - 1);
    }

    /// <summary>Starts a server, writes to it, snapshots it into "file" and returns the server's own hash.</summary>
    private async Task<KeyspaceHash> Capture(EtcdBinary binary, Func<EtcdServer, Task> write)
    {
        await using var server = await EtcdServer.Start(binary, _folder["source"]);
        await write(server);
        var hash = await server.Hash();
        await server.Ctl("snapshot", "save", _folder["file"]);
        return hash;
    }

    private async Task<SnapshotFacts> UntilCompacted(EtcdServer server)
    {
        for (var attempt = 0; attempt < 100; attempt++)
        {
            await server.Ctl("snapshot", "save", _folder["later"]);
            var facts = SnapshotInspector.Inspect(_folder["later"]);
            if (facts.Compaction.Finished == facts.Compaction.Scheduled)
            {
                return facts;
            }
        }

        throw new TimeoutException("the compaction has not finished");
    }
}
