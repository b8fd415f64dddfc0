using System.Text.Json.Nodes;
using Dr.Segments;
using Dr.Signing;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;
using Dr.Testing.Servers;

namespace Dr.Restore.Tests;

/// <summary>What <c>status</c> and <c>list</c> promise, and what <c>--at now</c> delivers.</summary>
public sealed class PromisedMomentTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Status_and_list_promise_the_moment_before_a_missing_segment_and_it_restores()
    {
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1 }, Cancellation);
        await using var fixture = new FollowFixture($"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}");
        await fixture.BackUpAsync();
        await fixture.RestoreAsync(3, "ls", "latest", "etcd", "--at", "now");
        fixture.Follow();
        await etcd.Gateway.PutAsync("/before", "1", Cancellation);
        await fixture.CaughtUpAsync();
        var last = fixture.Newest;
        await etcd.Gateway.PutAsync("/after", "1", Cancellation);
        await fixture.CaughtUpAsync();
        await fixture.StopAsync();
        Assert.Equal((fixture.Newest.Until, ""), await PromiseAsync(fixture));

        await AssertCopyAheadIsReportedAsync(fixture);
        File.Delete(fixture.Segments()[last.Number]);

        Assert.Equal((last.Until, "continuous.damaged"), await PromiseAsync(fixture));
        var window = Assert.Single((await fixture.RestoreAsync(0, "list", "--json")).Json["covered"]!.AsArray());
        Assert.Equal(last.Until, (DateTimeOffset)window!["until"]!);
        await fixture.RestoreAsync(4, "ls", "latest", "etcd", "--at", "now");
        var keys = await fixture.RestoreAsync(0, "ls", "latest", "etcd", "--at", RestoreMoment.Text(last.Until));
        Assert.Equal((true, false), (keys.Out.Contains("/before"), keys.Out.Contains("/after")));
    }

    [Fact]
    public async Task Damage_that_a_proof_has_found_is_still_reported_afterwards()
    {
        await using var etcd = await EtcdCluster.StartAsync(new() { Members = 1 }, Cancellation);
        await using var fixture = new FollowFixture(
            $"etcd: {{endpoints: [{etcd.Endpoints[0]}]}}",
            $"proof: {{binaries: {{etcd: {Path.GetDirectoryName(StockTools.Etcdutl(EtcdVersion.V35))}}}}}"
        );
        await etcd.Gateway.PutAsync("/first", "1", Cancellation);
        var first = await fixture.BackUpAsync();
        fixture.Follow();
        await fixture.CaughtUpAsync();
        await etcd.Gateway.PutAsync("/key", "1", Cancellation);
        await fixture.CaughtUpAsync();
        var second = await fixture.BackUpAsync();
        await fixture.CaughtUpAsync();
        await fixture.StopAsync();
        await fixture.RecordProofAsync(first);
        var segment = fixture.Segments().MaxBy(file => new FileInfo(file).Length)!;
        var bytes = await File.ReadAllBytesAsync(segment, Cancellation);
        bytes[^1] ^= 1;
        File.Delete(segment);
        // The runbooks would replay from the first point.
        Assert.Equal((fixture.Newest.Until, "continuous.damaged"), await PromiseAsync(fixture));
        await File.WriteAllBytesAsync(segment, bytes, Cancellation);

        await fixture.RecordProofAsync(second);

        Assert.Equal((fixture.Newest.Until, "continuous.damaged"), await PromiseAsync(fixture));
        File.Delete(
            fixture.Lab.PathOf($"store/{fixture.Lab.Points.Layout.PointsPrefix}{second.Id}/etcd/snapshot.db.zst.age")
        );
        Assert.Equal(first.StartedAt, (await PromiseAsync(fixture)).Moment);
    }

    [Fact]
    public async Task Status_names_a_configured_schema_that_the_point_lacks()
    {
        await using var server = await MariaDbServer.StartAsync(new(), Cancellation);
        var schema = await server.CreateSchemaAsync(cancellationToken: Cancellation);
        await using var fixture = new FollowFixture(
            $"mysql: {{host: {server.Address}, user: {server.Root.User}, passwordFile: {server.Root.PasswordFile}, schemas: [{schema}]}}"
        );
        await fixture.BackUpAsync();
        fixture.Lab.Reconfigure($"[{schema}]", $"[{schema}, billing]");

        var cluster = await StatusAsync(fixture);

        Assert.Equal("mysql:billing", $"{Assert.Single(cluster["notProtected"]!.AsArray())}");
        Assert.False((bool)cluster["sources"]![0]!["isComplete"]!);
    }

    [Fact]
    public async Task Now_is_the_newest_point_if_no_changes_are_stored()
    {
        using var fixture = new ProgramFixture("now");
        await fixture.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1, 2])));

        var run = await fixture.RunAsync(RestoreProgram.RunAsync, "fetch", "latest", "--at", "now", "--to", "point");

        Assert.True(run.ExitCode == 0, $"{run}");
        Assert.Equal([1, 2], await File.ReadAllBytesAsync(fixture.PathOf("point/etcd/snapshot.db"), Cancellation));
    }

    [Fact]
    public async Task A_point_of_an_unknown_signing_key_is_reported_with_that_key()
    {
        using var fixture = new ProgramFixture("signer");
        await fixture.Points.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", [1])));
        using var other = SigningKey.New(fixture.Points.Random);
        fixture.Write("signing.pub.pem", other.Public.ToPem());

        var run = await fixture.RunAsync(RestoreProgram.RunAsync, "fetch", "latest", "--to", "point");

        Assert.Equal(4, run.ExitCode);
        Assert.Contains(
            $"names the signing key {fixture.Points.SigningKey.Public.Id}",
            run.Error,
            StringComparison.Ordinal
        );
    }

    private static async Task AssertCopyAheadIsReportedAsync(FollowFixture fixture)
    {
        var (lab, newest) = (fixture.Lab, fixture.Segments()[^1]);
        (
            await StockTools.RunAsync(
                "cp",
                ["-r", lab.PathOf("store"), lab.PathOf("off")],
                cancellationToken: Cancellation
            )
        ).Succeeded();
        lab.Reconfigure("state: state", "state: state\ncopies: [{name: off, prefix: dr, file: {directory: off}}]");
        Assert.Null((await StatusAsync(fixture))["copies"]![0]!["problem"]);

        File.Move(newest, lab.PathOf("aside"));

        Assert.Equal("copy.differs", $"{Assert.Single((await StatusAsync(fixture))["findings"]!.AsArray())!["code"]}");
        File.Move(lab.PathOf("aside"), newest);
    }

    private static async Task<JsonNode> StatusAsync(FollowFixture fixture) =>
        (await fixture.RestoreAsync(3, "status", "--json")).Json["clusters"]![0]!;

    private static async Task<(DateTimeOffset Moment, string Codes)> PromiseAsync(FollowFixture fixture)
    {
        var cluster = await StatusAsync(fixture);
        var codes = cluster["findings"]!
            .AsArray()
            .Select(finding => $"{finding!["code"]}")
            .Where(code => code.StartsWith("continuous.", StringComparison.Ordinal));
        return ((DateTimeOffset)cluster["sources"]![0]!["moment"]!, string.Join(' ', codes.Distinct()));
    }
}
