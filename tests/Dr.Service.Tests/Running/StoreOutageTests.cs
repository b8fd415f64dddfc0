using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Proofs;
using Dr.Service.Queues;
using Dr.Service.Tests.Alerts;
using Dr.Service.Tests.Pages;
using Dr.Service.Tests.Telemetry;
using Dr.Service.Watching;
using Dr.Service.Work;
using Dr.Testing;
using Dr.Testing.Servers;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Tests.Running;

/// <summary>A store that becomes unavailable while the service runs, and then recovers.</summary>
public sealed class StoreOutageTests
{
    private const string Settings = """
        schedule: {proof: never, check: never, drill: never}
        alerts: {patience: 1m, channels: [{name: chat, slack: {urlFile: chat-url}}]}

        """;

    private static readonly JobKind[] s_night = [JobKind.Backup, JobKind.Verify, JobKind.Prune];

    [Fact, Slow]
    public async Task Three_nights_without_a_store_alert_once_and_one_backup_catches_up_before_any_prune()
    {
        await using var chat = await HttpRecorder.StartAsync();
        await using var lab = new HostLab("store-outage");
        var (points, store) = (lab.Programs.Points, lab.Programs.PathOf("store"));
        lab.Programs.WriteSecret("chat-url", chat.Url);
        await lab.StartAsync(
            Settings,
            works:
            [
                new ScriptedWork(JobKind.Backup, (_, _) => lab.PointAsync()),
                new ScriptedWork(
                    JobKind.Verify,
                    async (_, token) =>
                        await points.CheckAsync(
                            (await points.Catalog.ListAsync(token)).Points[0].Point,
                            ProofLevel.Opened
                        )
                ),
                new ScriptedWork(JobKind.Prune, (_, _) => Task.CompletedTask),
            ]
        );
        var service = lab.Host.Services;
        var work = service.GetRequiredService<JobTracker>();
        await UntilAsync("the first night is over", () => Done().Count == s_night.Length);

        Directory.Move(store, $"{store}.away");
        for (var night = 1; night <= 3; night++)
        {
            await UntilAsync("no work is running", () => work.Running.Count == 0);
            points.Clock.Advance(TimeSpan.FromDays(1));
            // why: after a jump of a day the scheduled trigger may fire a moment late; the two result in one attempt
            service.GetRequiredService<JobQueue>().RunNow(points.Layout.Cluster, JobKind.Backup);
            await UntilAsync($"the backup of night {night} has failed", () => work.Ended.Count - Done().Count >= night);
        }

        await lab.PassUntilAsync("people hear of it", () => Task.FromResult(Reported().Count > 0));
        Assert.Equal(s_night, Done());

        Directory.Move($"{store}.away", store);
        // why: the watch does this every five minutes. The clock is stopped, so no other night becomes due meanwhile
        var cluster = service.GetRequiredService<DrConfiguration>().Clusters[0];
        await service.GetRequiredService<ProtectionTracker>().RefreshAsync(cluster, CancellationToken.None);
        await UntilAsync("all is made up for", () => Done().Count >= 2 * s_night.Length);
        await lab.PassUntilAsync("people hear that it is over", () => Task.FromResult(Reported().Count > 1));

        Assert.Equal([.. s_night, .. s_night], Done());
        Assert.Equal(["CRITICAL store.unreadable", "OVER store.unreadable"], Reported());
        Assert.Equal(2, (await points.Catalog.ListAsync(CancellationToken.None)).Points.Count);

        IReadOnlyList<JobKind> Done() =>
            [
                .. work
                    .Ended.Reverse()
                    .Where(outcome => outcome.Result.Code is null)
                    .Select(outcome => outcome.Item.Kind),
            ];

        IReadOnlyList<string> Reported() =>
            [
                .. chat
                    .Requests.Where(message => message.Method == "POST")
                    .Select(message => JsonNode.Parse(message.Body)!["text"]!.GetValue<string>())
                    // One message can hold several alerts.
                    .SelectMany(text => Regex.Matches(text, @"(CRITICAL|WARNING|OVER) since .* UTC: (.*)"))
                    .Select(match => $"{match.Groups[1]} {match.Groups[2]}")
                    // why: a retry that starts just before the clock jumps seems to have been silent for a day
                    .Where(title => !title.Contains("work.backup-silent", StringComparison.Ordinal)),
            ];
    }

    private static Task UntilAsync(string what, Func<bool> condition) =>
        Waiting.UntilAsync(what, Waiting.WaitTimeout, _ => Task.FromResult(condition()), CancellationToken.None);
}
