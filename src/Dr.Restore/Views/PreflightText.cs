using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Wording;
using Dr.Modules.Restores;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.MySql.Planning;
using Spectre.Console;

namespace Dr.Restore.Views;

/// <summary>Renders a preflight report for the terminal.</summary>
internal static class PreflightText
{
    public static void Write(IAnsiConsole console, PreflightReport report)
    {
        if (report.Hosts.Count > 0)
        {
            console.Write(Hosts(report.Hosts));
        }

        if (report.Machines is { } machines)
        {
            MachinesText.Write(console, machines);
        }

        if (report.MySql is { } server)
        {
            console.Heading("Database server");
            console.Facts([.. Server(server)]);
        }

        if (report.Cluster is { } cluster)
        {
            console.Heading("Cluster");
            console.Facts(
                ("API server", cluster.Address),
                ("version", cluster.Version is { } version ? $"Kubernetes {version}" : "does not answer")
            );
        }

        console.Findings(report.Findings);
        console.WriteLine();
        console.WriteLine(
            (report.Refused ? "A restore onto these machines is refused." : "These machines can be restored onto.")
                + (report.Machines is { } measured ? $" Measured in {measured.Seconds:0.0} s." : "")
        );
    }

    private static Table Hosts(IReadOnlyList<MeasuredHost> hosts)
    {
        var table = Tables.Create("HOST", "ETCD", "BUMP");
        foreach (var host in hosts)
        {
            table.Row(host.Host, host.EtcdVersion ?? "-", host.CanBump is { } can ? (can ? "yes" : "no") : "-");
        }

        return table;
    }

    private static IEnumerable<(string, string)> Server(MeasuredServer server) =>
        [
            ("server", $"{server.Server ?? "does not answer"} at {server.Address}"),
            ("connections", server.MaxConnections is { } most ? $"{most} at most" : "-"),
            ("largest statement", Size(server.MaxAllowedPacket)),
            ("free", server.FreeBytes is null ? "not measurable from here" : Size(server.FreeBytes)),
            .. server.Existing.Select(schema => ($"schema {schema.Key}", $"holds {schema.Value} tables and views")),
        ];

    private static string Size(long? bytes) => bytes is { } known ? HumanText.Size(known) : "-";
}
