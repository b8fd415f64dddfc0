using System.CommandLine;
using Dr.Application.Checks;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Checks;
using Dr.Service.Alerts;
using Dr.Service.Hosting;
using Dr.Service.Scheduling;
using Dr.Service.WebServer;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class CheckCommand : DrCommand
{
    private readonly Option<string> _cluster = new("--cluster")
    {
        Description = "check only this cluster; default: all",
        HelpName = "NAME",
    };

    private readonly Option<bool> _test = new("--send-test-alert")
    {
        Description = "send a test alert to every channel",
    };

    public CheckCommand(ProgramEnvironment environment)
        : base(environment, "check", "Check the configuration, keys, store and sources without taking a backup.")
    {
        Options.Add(_cluster);
        Options.Add(_test);
        _cluster.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service check", "run after changing dr.yaml, keys or the network"),
            new("dr-service check --cluster production --json", "for a monitoring system"),
            new("dr-service check --send-test-alert", "confirm that alerts are delivered"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var clusters = invocation.Value(_cluster) is { } name ? [configuration.Cluster(name)] : configuration.Clusters;
        var report = await invocation.WithProgressAsync(progress =>
            new InstallationCheck(configuration, invocation.ProgramEnvironment, progress).RunAsync(
                clusters,
                cancellationToken
            )
        );
        var schedules = clusters.SelectMany(cluster =>
            ScheduleCheck.FindFailures(cluster, invocation.Clock.GetUtcNow())
        );
        report = report with { Items = [.. report.Items, .. schedules] };
        report = await DatabaseCheck.AddToAsync(
            report,
            configuration,
            invocation.ProgramEnvironment,
            cancellationToken
        );
        var page = WebCredentialsCheck.Check(configuration, invocation.ProgramEnvironment);
        report = report with { Findings = [.. report.Findings, .. page.Findings] };
        report = await new ChannelCheck(configuration, invocation.ProgramEnvironment).AddToAsync(
            report,
            invocation.Value(_test),
            cancellationToken
        );
        invocation.Write(
            report,
            console => Show(console, report, clusters.Count == 1 ? $"{clusters[0].Name}" : "CLUSTER")
        );
        return report.Code();
    }

    private static void Show(IAnsiConsole console, CheckReport report, string cluster)
    {
        var table = Tables.Create("", "CHECK", "SUBJECT", "SEEN");
        foreach (var item in report.Items)
        {
            table.Row(item.Passed ? "ok" : "FAILED", item.Name, item.Subject, item.Passed ? item.Text : "see below");
        }

        console.Write(table);
        foreach (var item in report.Items.Where(item => !item.Passed))
        {
            console.WriteLine();
            console.WriteLine($"{item.Name} {item.Subject}: {item.Text}");
            console.WriteLine($"hint: {item.Hint}");
        }

        console.Findings(report.Findings);
        console.WriteLine();
        console.WriteLine(Verdict(report));
        if (report.Passed)
        {
            console.WriteLine($"Run `dr-service backup {cluster}` now, or `dr-service run` for nightly backups.");
        }
    }

    private static string Verdict(CheckReport report) =>
        !report.Passed ? "A backup would fail, or lack a source."
        : report.Code() is null ? "A backup can be made."
        : "A backup can be made, with warnings; see the findings.";
}
