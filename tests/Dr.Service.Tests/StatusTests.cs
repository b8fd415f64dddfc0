using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Manifests;
using Dr.Pipelines.Age;
using Dr.Proofs;
using Dr.Service.Tests.Pages;
using Dr.Signing;
using Dr.Testing.CommandLine;
using Dr.Testing.Points;

namespace Dr.Service.Tests;

/// <summary>The command <c>status</c>, the API and the alerts give one verdict.</summary>
public sealed class StatusTests : IAsyncLifetime
{
    private readonly PageFixture _page = new();

    private ProgramFixture Programs => _page.Programs;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _page.DisposeAsync();

    [Theory]
    [InlineData("recipient")]
    [InlineData("signing key")]
    [InlineData("copy")]
    public async Task A_kit_is_outdated_after_a_change_until_it_is_written_again(string change)
    {
        await ProvenAsync();
        await RunAsync(0, "kit");
        Assert.Equal("protected", await VerdictAsync());
        using var identity = Identity.New(Programs.Points.Random);
        using var key = SigningKey.New(Programs.Points.Random);
        Programs.WriteSecret("next.age", identity.ToSecretText());
        Programs.Write("next.pub.pem", key.Public.ToPem());
        Directory.CreateDirectory(Programs.PathOf("offsite"));

        var (from, to) = change switch
        {
            "recipient" => ($"{Programs.Points.Identity.Recipient}", $"{identity.Recipient}"),
            "signing key" => ("[signing.pub.pem]", "[signing.pub.pem, next.pub.pem]"),
            _ => ("state: state", "state: state\ncopies: [{name: offsite, file: {directory: offsite}}]"),
        };
        Programs.Reconfigure(from, to);

        Assert.Equal("attention kit.outdated", await VerdictAsync());
        Assert.Contains("kit.outdated", await CheckAsync());
        await RunAsync(0, "kit", "--from", "next.age");
        Assert.Equal("protected", await VerdictAsync());
        Assert.DoesNotContain("kit.outdated", await CheckAsync());
    }

    [Fact]
    public async Task The_service_alerts_on_an_outdated_kit_and_an_altered_drill_report()
    {
        await Programs.Points.DrillAsync(await ProvenAsync());
        Directory.CreateDirectory(Programs.PathOf("earlier"));
        Programs.Reconfigure("directory: store", "directory: earlier");
        await RunAsync(0, "kit");
        var report = Directory.GetFiles(Programs.PathOf("store"), "*-drill.json", SearchOption.AllDirectories).Single();
        File.SetAttributes(report, FileAttributes.Normal);
        await File.AppendAllTextAsync(report, " ", Cancellation);

        await _page.StartAsync();
        await _page.Dispatcher.TurnAsync(Cancellation);

        Assert.Equal("attention drill.unreadable kit.outdated", await VerdictAsync());
        Assert.Equal(await VerdictAsync(), await ApiVerdictAsync());
        Assert.Equal(
            ["drill.unreadable", "kit.outdated"],
            _page.Dispatcher.Memory.Open.Values.Select(open => open.Alert.Code).Order()
        );
    }

    [Fact]
    public async Task A_database_that_is_not_checked_is_an_alert_and_is_on_the_page_with_its_remedy()
    {
        var point = await ProvenAsync();
        Programs.Points.Clock.Advance(TimeSpan.FromMinutes(1));
        var row = new ProofRow("shop/data:/pg", SourceProofState.OnlyRead, false, "")
        {
            Database = new("PostgreSQL", "") { Obstacle = new("the cause", "the remedy", point.StartedAt) },
        };
        var points = Programs.Points;
        var proof = (await points.Catalog.ListAsync(Cancellation))
            .Points[0]
            .Proofs.Single(proof => proof.Level == ProofLevel.Proven);
        proof = proof with { At = points.Clock.GetUtcNow(), Databases = [row] };
        await new ProofLog(points.Layout, []).AppendAsync(points.Store, proof, points.SigningKey, Cancellation);

        await _page.StartAsync();
        await _page.Dispatcher.TurnAsync(Cancellation);

        var alert = Assert.Single(_page.Dispatcher.Memory.Open.Values).Alert;
        Assert.Equal(("proof.database-unchecked", "the remedy"), (alert.Code, alert.Hint));
        Assert.Equal("shop", alert.Namespaces);
        Assert.EndsWith("shop/data:/pg: the cause", alert.Message, StringComparison.Ordinal);
        Assert.Equal("attention proof.database-unchecked", await ApiVerdictAsync());
        Assert.Matches("(?s)shop/data:/pg: the cause.*remedy", await _page.ReadAsync("/clusters/production"));
    }

    [Fact]
    public async Task A_configured_source_that_no_point_holds_needs_attention_on_the_page_too()
    {
        await ProvenAsync("other");

        await _page.StartAsync();

        Assert.Equal("attention protection.partial", await VerdictAsync());
        Assert.Equal(await VerdictAsync(), await ApiVerdictAsync());
    }

    [Fact]
    public async Task During_the_first_backup_the_hint_is_to_wait()
    {
        var points = Programs.Points;
        await using var lease = await new StoreLeases(
            points.Store,
            points.Layout,
            new LinuxLeaseHolders(),
            points.Clock
        ).AcquireAsync("backup", Cancellation);

        Assert.Contains(
            "hint: wait: the backup has been running",
            (await RunAsync(3, "status")).Out,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task With_an_empty_primary_and_a_good_copy_the_hint_is_the_refill()
    {
        await ProvenAsync();
        Directory.Move(Programs.PathOf("store"), Programs.PathOf("offsite"));
        Directory.CreateDirectory(Programs.PathOf("store"));
        Programs.Reconfigure(
            "state: state",
            "state: state\ncopies: [{name: offsite, prefix: dr, file: {directory: offsite}}]"
        );

        var cluster = (await RunAsync(3, "status", "--json")).Json["clusters"]![0]!;

        Assert.Contains(
            "`dr-service copy production --from offsite`",
            $"{cluster["findings"]![0]!["hint"]}",
            StringComparison.Ordinal
        );
        Assert.Null(cluster["sources"]![0]!["moment"]);
        Assert.NotNull(cluster["copies"]![0]!["sources"]![0]!["moment"]);
    }

    [Fact]
    public async Task A_failed_check_that_is_recorded_only_in_a_copy_needs_attention()
    {
        var point = await ProvenAsync();
        Directory.CreateDirectory(Programs.PathOf("far"));
        Programs.Reconfigure("signing:", "copies: [{name: far, prefix: dr, file: {directory: far}}]\nsigning:");
        await RunAsync(0, "copy");
        Assert.Equal("protected", await VerdictAsync());

        Programs.Points.Clock.Advance(TimeSpan.FromMinutes(1));
        await Programs.Points.ProveAsync(
            point,
            new Finding(Severity.Critical, "point.damaged", "etcd", "differs") { IsDamage = true }
        );
        Programs.Reconfigure("directory: far", "directory: ./store");
        Programs.Reconfigure("directory: store", "directory: far");

        Assert.Equal("attention copy.failed", await VerdictAsync());
    }

    [Fact]
    public async Task A_point_of_an_untrusted_key_is_critical_only_until_there_is_a_newer_one()
    {
        using var earlier = new PointFixture(Programs.Points.Store) { Others = [Programs.Points.Identity.Recipient] };
        await earlier.PointAsync(new BytesSource("etcd", ("etcd/snapshot.db", new byte[10])));
        Assert.StartsWith("unprotected", await VerdictAsync(), StringComparison.Ordinal);

        Programs.Points.Clock.Advance(TimeSpan.FromHours(1));
        await ProvenAsync();

        Assert.Equal("attention point.unreadable", await VerdictAsync());
        Assert.DoesNotContain("opens every", (await RunAsync(3, "kit")).Out, StringComparison.Ordinal);
        Programs.Reconfigure("directory: store", "directory: unmounted");
        Assert.Contains("was not tried", (await RunAsync(0, "kit")).Out, StringComparison.Ordinal);
    }

    private async Task<RecoveryPoint> ProvenAsync(string source = "etcd")
    {
        var point = await Programs.Points.PointAsync(new BytesSource(source, ($"{source}/snapshot.db", new byte[10])));
        await Programs.Points.ProveAsync(point);
        return point;
    }

    private async Task<ProgramRun> RunAsync(int exitCode, params string[] arguments)
    {
        var run = await Programs.RunAsync(ServiceProgram.RunAsync, arguments);
        Assert.True(run.ExitCode == exitCode, $"{run}");
        return run;
    }

    private async Task<IEnumerable<string>> CheckAsync() =>
        CodesOf((await Programs.RunAsync(ServiceProgram.RunAsync, "check", "--json")).Json);

    private async Task<string> VerdictAsync()
    {
        var cluster = (await Programs.RunAsync(ServiceProgram.RunAsync, "status", "--json")).Json["clusters"]![0]!;
        return string.Join(' ', CodesOf(cluster).Prepend($"{cluster["state"]}"));
    }

    private async Task<string> ApiVerdictAsync()
    {
        using var visitor = _page.Visitor(PageFixture.Token);
        var cluster = JsonNode.Parse(await visitor.GetStringAsync("/api/v1/clusters", Cancellation))![0]!;
        return string.Join(' ', CodesOf(cluster).Prepend($"{cluster["standing"]}"));
    }

    private static IEnumerable<string> CodesOf(JsonNode result) =>
        result["findings"]!.AsArray().Select(finding => $"{finding!["code"]}").Order();
}
