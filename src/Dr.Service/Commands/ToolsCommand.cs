using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Application.Tools;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sources;
using Dr.Setup.Tools;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class ToolsCommand : DrCommand
{
    private const string Fetch = "fetch";

    private readonly Argument<string?> _action = new("ACTION")
    {
        Description =
            "fetch: first copy etcd, etcdutl and kube-apiserver from the cluster. Proofs will run them here, so do this only while you trust it",
        HelpName = "ACTION",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string> _cluster = new("--cluster")
    {
        Description = "its name in dr.yaml; default: the only cluster",
        HelpName = "NAME",
    };

    public ToolsCommand(ProgramEnvironment environment)
        : base(environment, "tools", "List the programs that this configuration needs, or fetch them from the cluster.")
    {
        _action.AcceptOnlyFromAmong(Fetch);
        Arguments.Add(_action);
        Options.Add(_cluster);
        _cluster.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service tools", "show what was found, and where to get the rest"),
            new("dr-service tools fetch", "run after an upgrade of the cluster"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var environment = invocation.ProgramEnvironment;
        var cluster = configuration.Cluster(invocation.Value(_cluster));
        IReadOnlyList<Finding> findings = [];
        if (invocation.Value(_action) == Fetch)
        {
            findings = await invocation.WithProgressAsync(progress =>
                new ToolsFetch(configuration, cluster, environment).RunAsync(progress, cancellationToken)
            );
        }
        else if (await StoredTools.UpdateAsync(configuration, cluster, environment, cancellationToken) is { } failure)
        {
            invocation.Warn($"cannot take the programs from the store: {failure.Message}");
        }

        var required = new RequiredPrograms(configuration, cluster, environment);
        var programs = await required.FindAsync(cancellationToken);
        try
        {
            programs = [.. programs, .. await required.FindDatabaseServersAsync(cancellationToken)];
        }
        catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
        {
            invocation.Warn($"cannot determine which servers the databases on volumes need: {exception.Message}");
        }

        var report = new ToolsReport(cluster.Name, programs, findings);
        invocation.Write(report, console => Show(console, report));
        return findings.Count > 0 || report.Programs.Any(program => program is { Path: null, IsRequired: true })
            ? ErrorCode.Degraded
            : null;
    }

    private static void Show(IAnsiConsole console, ToolsReport report)
    {
        var table = Tables.Create("", "PROGRAM", "VERSION", "FOUND", "NEEDED FOR");
        foreach (var program in report.Programs)
        {
            table.Row(
                program.Path is null ? "MISSING" : "ok",
                program.Name,
                program.Version ?? "",
                program.Origin is null ? program.Path ?? "" : $"from {program.Origin}, sha256 {program.Sha256![..12]}",
                program.Purpose
            );
        }

        console.Write(table);
        foreach (var program in report.Programs.Where(program => program.Path is null))
        {
            console.WriteLine($"hint: {program.Name}: {program.Hint}");
        }

        console.Findings(report.Findings);
    }

    private sealed record ToolsReport(
        ClusterName Cluster,
        IReadOnlyList<RequiredProgram> Programs,
        IReadOnlyList<Finding> Findings
    );
}
