using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.History.Changes;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Protection;
using Dr.Restore.Views;
using Dr.Segments;

namespace Dr.Restore.Commands;

internal sealed class HistoryCommand : DrCommand
{
    private readonly ItemArguments _what;
    private readonly Option<string> _cluster;

    private readonly Option<string> _since = new("--since")
    {
        Description = $"the start of the list: {TypedTime.Examples}; default: 24h",
        HelpName = "TIME",
    };

    private readonly Option<bool> _all = new("--all")
    {
        Description =
            "also list the changes of controllers, Leases, Events, changes of a status, and recurring transactions",
    };

    private readonly Option<bool> _patch = new("--patch")
    {
        Description = "print a unified diff of each changed object; needs etcd and kube-apiserver on this machine",
    };

    public HistoryCommand(ProgramEnvironment environment)
        : base(
            environment,
            "history",
            "List the stored changes of objects and tables, each with the moment just before it."
        )
    {
        _what = new ItemArguments(
            this,
            environment,
            "a namespace, a claim, a database, objects, tables (mysql:SCHEMA[.TABLE]) or keys (etcd:PREFIX); default: everything",
            new ArgumentArity(0, 2)
        );
        Options.Add(_since);
        Options.Add(_all);
        Options.Add(_patch);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore history namespace/shop --since 2h", "list what happened in a namespace"),
            new("dr-restore history deploy/web -n shop --patch", "show how a Deployment was changed"),
            new("dr-restore history mysql:cattle.host --since 14:00", "list the transactions of a table"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var since = invocation.Value(_since) is { } text
            ? invocation.ReadTime(text, _since.Name)
            : invocation.Clock.GetUtcNow().AddDays(-1);
        var items = await _what.ReadAsync(invocation, ItemArguments.ToList, cancellationToken);
        if (items.Count > 1)
        {
            throw new DrException(
                ErrorCode.Usage,
                "`history` takes one item",
                "name the namespace or the schema that has both"
            );
        }

        var points = Points.Of(invocation, invocation.Value(_cluster));
        var history = await Points.HistoryOfAsync(invocation, points, cancellationToken);
        var query = items is [var item]
            ? _what.Complete(invocation, item, await NamespaceAsync(invocation, cancellationToken), history.Types)
            : null;
        foreach (
            var copy in await NewerCopies.FindAsync(invocation, points, invocation.Parts().Names, cancellationToken)
        )
        {
            invocation.Warn($"{copy.Message}; {copy.Hint}");
        }

        var report = await invocation.WithProgressAsync(progress =>
            new HistoryListing(history)
            {
                WithRoutine = invocation.Value(_all),
                Rollbacks = RollbackRecords.In(invocation.ReadConfiguration().State).List(points.Layout.Cluster),
                Patches = invocation.Value(_patch)
                    ? new ObjectPatches(Points.SandboxOf(invocation, invocation.Value(_cluster)), progress)
                    : null,
            }.ListAsync(query, since, cancellationToken)
        );
        await invocation.WriteLinesAsync(
            report,
            HistoryText.Lines(report, invocation.Value(_patch), invocation.Clock.LocalTimeZone),
            cancellationToken
        );
        return null;
    }

    private static async Task<string> NamespaceAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        try
        {
            return (
                await KubectlContext.FindAsync(null, null, invocation.ProgramEnvironment, cancellationToken)
            ).Namespace;
        }
        catch (ClusterException)
        {
            // A history needs no cluster.
            return KubectlContext.DefaultNamespace;
        }
    }
}
