using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Setup.Continuation;
using Dr.Setup.Discovery;
using Spectre.Console;

namespace Dr.Service.Commands;

/// <summary>Renders the results of <c>init --discover</c> and <c>init --kit</c>.</summary>
internal static class InitText
{
    public static void Show(IAnsiConsole console, KitReport report)
    {
        if (report.Discovered is { } cluster)
        {
            Describe(console, cluster, "", []);
        }

        List(console, "Notes", report.Notes);
        List(
            console,
            "Put into the safe now",
            [$"{report.Kit}. {report.Trial.Describe()}", "The earlier kit may not open the backups from now on."]
        );
        console.Findings(report.Trial.Findings);
        if (report.NotRestored.Count > 0)
        {
            // Written without wrapping, so that a command can be copied.
            console.Heading("These applications do NOT have their data yet; --all-namespaces restores several");
            foreach (var application in report.NotRestored)
            {
                console.Profile.Out.Writer.WriteLine(
                    TerminalText.Escape($"  {application.Command}    # {HumanText.Size(application.Bytes)}")
                );
            }
        }

        List(console, "NOT PROTECTED yet. Fix these, then run this command again", report.Problems);
        List(
            console,
            $"Wrote {report.File}. Next",
            report.IsServiceStarted ? ["dr-restore status    # the service is running"] : NextCommands(report.File)
        );
    }

    public static void Show(IAnsiConsole console, RefreshReport report)
    {
        Describe(console, report.Discovered, "Created or updated in the cluster", report.Created);
        List(console, "Notes", report.Notes);
        List(console, "NOT PROTECTED yet. Fix these, then run this command again", report.Problems);
        List(
            console,
            $"Updated {report.File}; its keys and settings are unchanged. Next",
            report.HasService
                ? ["dr-restore status"]
                : [$"dr-service backup --config {report.File}", "Restart `dr-service run`, if it is running."]
        );
    }

    public static void Show(IAnsiConsole console, SetupReport report, bool isService)
    {
        Describe(console, report.Discovered, "Created in the cluster", report.Created);
        List(console, "Databases on volumes", report.Databases);
        List(
            console,
            "Copied from the cluster, for proofs",
            [
                .. report
                    .Programs.Where(program => program.Origin is not null)
                    .Select(program => $"{program.Name} {program.Version}, sha256 {program.Sha256}"),
            ]
        );
        List(
            console,
            "Put into the safe now",
            [
                $"{report.Kit}. {report.Trial.Describe()}",
                .. isService ? [] : new[] { $"Then delete {report.MoveToSafe}, which the kit includes." },
            ]
        );
        console.Findings(report.Trial.Findings);
        List(
            console,
            $"Wrote {report.File}. Next",
            isService
                ? ["systemctl enable --now dr-service    # takes the first backup, and proves it", "dr-restore status"]
                : NextCommands(report.File)
        );
    }

    public static void Describe(
        IAnsiConsole console,
        DiscoveredCluster cluster,
        string heading,
        IReadOnlyList<string> changes
    )
    {
        console.Facts(
            (
                "distribution",
                $"{cluster.Distribution}, Kubernetes {cluster.KubernetesVersion}{(cluster.IsProvisionedByRancher ? ", provisioned by Rancher" : "")}"
            ),
            ("control planes", string.Join(", ", cluster.ControlPlanes.DefaultIfEmpty("none found"))),
            (
                "etcd",
                cluster.Sqlite is { } sqlite ? $"in SQLite: {sqlite.Path} on {sqlite.Server}"
                : cluster.Etcd is null ? "not found"
                : $"{cluster.Etcd}: {string.Join(", ", cluster.EtcdEndpoints)}"
            ),
            ("key material", HumanText.Count(cluster.KeyMaterial.Count, "file")),
            (
                "encryption at rest",
                cluster.EncryptionConfiguration ?? (cluster.ControlPlanes.Count > 0 ? "off" : "not checked")
            )
        );
        List(console, "Not discovered", cluster.NotDiscovered);
        List(console, heading, changes);
    }

    public static void List(IAnsiConsole console, string heading, IReadOnlyList<string> lines)
    {
        if (lines.Count > 0)
        {
            console.Heading(heading);
            foreach (var line in lines)
            {
                console.WriteLine($"  {TerminalText.Escape(line)}");
            }
        }
    }

    private static List<string> NextCommands(string file) =>
        [
            .. ((string[])["check", "backup", "prove"]).Select(command => $"dr-service {command} --config {file}"),
            $"dr-service run --config {file}    # nothing is scheduled without it; --service sets up systemd instead",
        ];
}
