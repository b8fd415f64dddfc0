using Dr.Proofs;
using Dr.Protection;
using Dr.Service.Alerts;
using Dr.Service.Tests.Telemetry;
using Dr.Service.Watching;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Running;

/// <summary>An upgrade: this release starts with what older ones left in the store and on disk.</summary>
public sealed class OlderReleaseTests : IDisposable
{
    // a store that the first release wrote, with a lease, and the keys of its one point
    private static readonly string s_frozen = Path.Combine(MetricsPage.Root, "tests/Dr.EndToEnd.Tests/frozen/v1");

    // the format of the first release that sent alerts; the last entry is obsolete
    private const string Alerts = """
        {
          "seen": {
            "production/check": {
              "at": "2026-12-18T09:00:10+00:00",
              "alerts": [
                {
                  "severity": "warning",
                  "code": "etcd.member-down",
                  "subject": "production",
                  "message": "etcd-5 does not answer",
                  "hint": "start it",
                  "count": 1
                }
              ]
            }
          },
          "outages": {},
          "done": { "production/backup": "2026-12-18T02:00:40+00:00" },
          "open": {},
          "beatAt": "2026-12-18T03:00:00+00:00"
        }
        """;

    private readonly ProgramFixture _fixture = new("older-release");

    [Fact]
    public async Task After_an_upgrade_old_points_and_alerts_are_read_and_the_next_night_runs()
    {
        var badNight = Nights.DateOf(DateTimeOffset.UtcNow).AddDays(-100);
        await LeaveAsync(badNight);
        _fixture.Reconfigure("trusted: [", "trusted: [older.pub.pem, ");
        _fixture.Reconfigure("identities: [", "identities: [older.age, ");
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            $"keys: {{recipients: [{_fixture.Points.Identity.Recipient}], hosts: [{{name: here, kind: local}}], "
                + "bundles: {names: {host: here, paths: [/etc/hosts]}}}"
        );
        _fixture.Reconfigure(
            "state: state",
            "state: state\nservice: {listen: 'http://127.0.0.1:0'}\nschedule: {proof: never, check: never, drill: never}"
        );
        var name = _fixture.Points.Layout.Cluster;

        await using var service = await RunningService.StartWholeAsync(_fixture);
        await service.UntilAsync(
            "a new point and the old one are verified",
            running =>
                running.Get<ProtectionTracker>().Find(name)?.Listing.Points
                    is [{ State: PointState.Verified }, { State: PointState.Verified }]
        );
        await service.Get<AlertDispatcher>().TurnAsync(CancellationToken.None);

        var listing = service.Get<ProtectionTracker>().Find(name)!.Listing;
        Assert.Empty(listing.Findings);
        var point = (await File.ReadAllTextAsync(Path.Combine(s_frozen, "point"))).Trim();
        Assert.Equal(point, $"{listing.Points[1].Point.Id}");
        Assert.Contains("production/etcd.member-down", service.Get<AlertDispatcher>().Memory.Open.Keys);
        Assert.Equal(NightState.Failed, service.Get<NightHistory>().Of(name)[badNight]);
    }

    public void Dispose() => _fixture.Dispose();

    private async Task LeaveAsync(DateOnly badNight)
    {
        string[] copy = ["-r", Path.Combine(s_frozen, "store"), _fixture.PathOf("store/dr")];
        (await StockTools.RunAsync("cp", copy)).Succeeded();
        _fixture.Write("older.pub.pem", await File.ReadAllTextAsync(Path.Combine(s_frozen, "keys/signing.pub.pem")));
        _fixture.WriteSecret("older.age", await File.ReadAllTextAsync(Path.Combine(s_frozen, "keys/identity.age")));
        Directory.CreateDirectory(_fixture.PathOf("state/nights"));
        _fixture.Write("state/alerts.json", Alerts);
        _fixture.Write("state/nights/production.json", $$"""{"{{badNight:yyyy-MM-dd}}": "failed"}""");
    }
}
