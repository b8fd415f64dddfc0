using System.CommandLine;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Restore.Views;
using Dr.Testing.CommandLine;
using Spectre.Console;

namespace Dr.Restore.Tests;

/// <summary>The reports of a site with 60 applications, of which some are not restored.</summary>
public sealed class ManyApplicationsScreenTests
{
    private static readonly RunId s_run = RunId.Parse("run-20261122T031000Z-7f3a9c");
    private static readonly ClusterName s_cluster = ClusterName.Parse("production");
    private static readonly DateTimeOffset s_night = new(2026, 11, 22, 2, 0, 0, TimeSpan.Zero);
    private static readonly string[] s_applications = [.. Enumerable.Range(1, 60).Select(number => $"app{number:00}")];

    private readonly ApprovedScreens _screens = new("many");

    [Fact]
    public void The_problems_of_a_rebuild_are_on_one_screen()
    {
        var report = ReportOf(s_applications);

        var screen = Render((console, invocation) => RestoreText.Write(console, report, "report.json", invocation));

        _screens.Compare("rebuild", screen);
        _screens.AssertApproved();
    }

    [Fact]
    public void The_problems_of_a_restore_of_all_applications_are_on_the_last_screen()
    {
        var results = s_applications.Select(name =>
            BatchResult.Of(name, 0, ReportOf(name) with { Undo = $"dr-restore rollback namespace/{name}" })
        );
        var refused = BatchResult.Of(
            "wiki",
            0,
            new DrException(ErrorCode.Failed, "it has other passwords", "add --data-only")
        );
        var report = new BatchReport(s_cluster, [.. results, refused])
        {
            Run = s_run,
            Resume = $"dr-restore resume {s_run}",
        };

        var screen = Render((console, invocation) => report.Show(console, "/var/lib/dr/runs", invocation));

        _screens.Compare("all-namespaces", string.Join('\n', screen.TrimEnd().Split('\n').TakeLast(24)));
        _screens.AssertApproved();
    }

    /// <summary>Every third application is on a node that is down, and one has older files.</summary>
    private static RestoreReport ReportOf(params string[] applications)
    {
        var failures = applications
            .Where(name => Array.IndexOf(s_applications, name) % 3 == 2)
            .Select(name => new Finding(
                Severity.Warning,
                Codes.Volumes.RestoreFailed,
                $"{name}/data",
                "cannot reach node2",
                "start node2"
            ))
            .ToList();
        var rows = applications.Select(name =>
            new RestoreItem("volumes", $"{name}/data") { Moment = s_night }
                .AtBest(name == "app07" ? ItemState.Older : ItemState.Reached, "no later backup had ended")
                .Require(!failures.Exists(failure => failure.Subject == $"{name}/data"), "cannot reach node2")
        );
        var report = new RestoreReport
        {
            Run = s_run,
            Cluster = s_cluster,
            Origin = new(RecoveryPointId.Parse("20261122T020000Z-7f3a9c")),
            Steps = [],
            Seconds = 600,
            Findings = failures,
            OutcomeFindings = failures,
        };
        return report.WithRows([.. rows]);
    }

    private static string Render(Action<IAnsiConsole, Invocation> show)
    {
        using var text = new StringWriter();
        var environment = Unattended.At("/", TimeProvider.System) with { Out = text };
        var root = new RootCommand();
        CommonOptions.Create().ToList().ForEach(root.Options.Add);
        var invocation = new Invocation(root.Parse([]), environment);
        invocation.Write("", console => show(console, invocation));
        return $"{text}";
    }
}
