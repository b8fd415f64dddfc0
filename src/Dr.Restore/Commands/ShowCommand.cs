using System.CommandLine;
using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Restore.Views;
using Dr.Sources.Kubernetes.Selection;
using Dr.Sources.Volumes.Format;
using Spectre.Console;

namespace Dr.Restore.Commands;

internal sealed class ShowCommand : DrCommand
{
    private readonly Argument<string> _point;
    private readonly Option<string> _cluster;

    private readonly Option<bool> _id = new("--id") { Description = "print only its id" };

    public ShowCommand(ProgramEnvironment environment)
        : base(environment, "show", "Show the contents and state of a recovery point.")
    {
        Arguments.Add(_point = RestoreArguments.Point(environment));
        Options.Add(_id);
        Options.Add(_cluster = RestoreArguments.Cluster(environment));
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore show latest", "show the newest point"),
            new("dr-restore show latest --json | jq .manifest.sources.etcd", "positions, hashes and members of etcd"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var points = Points.Of(invocation, invocation.Value(_cluster));
        var entry = await invocation.WaitForAsync(
            points.Reader.Description,
            points.SelectAsync(invocation.Required(_point), cancellationToken)
        );
        if (invocation.Value(_id))
        {
            await invocation.WriteLinesAsync(new { entry.Point.Id }, [$"{entry.Point.Id}"], cancellationToken);
            return null;
        }

        var view = PointView.Of(entry, await KnownHolds.ReadAsync(points.Catalog, cancellationToken));
        invocation.Write(view, console => Show(console, view, invocation.Clock.GetUtcNow()));
        return null;
    }

    private static void Show(IAnsiConsole console, PointView view, DateTimeOffset now)
    {
        var manifest = view.Manifest;
        console.Facts(
            ("point", $"{manifest.Id}"),
            ("cluster", $"{manifest.Cluster}"),
            (
                "state",
                view.State.Word()
                    + (
                        manifest.IsDegraded()
                            ? $", {PointGaps.Describe(view.Gaps, view.Missing) ?? "degraded at capture"}"
                            : ""
                    )
            ),
            ("age", $"{HumanText.Age(now - manifest.StartedAt)} (started {HumanText.Time(manifest.StartedAt)})"),
            ("captured in", HumanText.Duration(manifest.CompletedAt - manifest.StartedAt)),
            ("made by", $"{manifest.CreatedBy.Program} {manifest.CreatedBy.Version} on {manifest.CreatedBy.Host}"),
            ("signed by", manifest.SignedBy),
            ("manifest", $"{view.ManifestDigest}")
        );
        ShowObjects(console, view);
        ShowSources(console, view);
        ShowVolumes(console, view);
        ShowContainers(console, view);
        ShowProofs(console, view);
        if (view.Holds.Count > 0)
        {
            console.Heading("Holds");
            console.Facts([.. view.Holds.Select(hold => (HumanText.Time(hold.At), $"{hold.Who}: {hold.Because}"))]);
        }

        console.Findings([.. manifest.Findings, .. view.Findings]);
        if (manifest.LeftOut.Count > 0)
        {
            console.Heading("Left out");
            console.Facts([.. LeftOutTally.Shorten(manifest.LeftOut).Select(left => (left.What, left.Why))]);
        }
    }

    private static void ShowObjects(IAnsiConsole console, PointView view)
    {
        console.Heading("Objects");
        var table = Tables.Create("NAME", ">STORED", "RECIPIENTS", "STORED DIGEST");
        foreach (var entry in view.Manifest.Objects())
        {
            var recipients = entry.Recipients.Select(recipient => $"{recipient[..12]}…");
            table.Row(
                $"{entry.Name}",
                HumanText.Size(entry.StoredSize),
                string.Join(", ", recipients),
                $"{entry.StoredDigest}"[..23] + "…"
            );
        }

        console.Write(table);
    }

    // Each source defines its own facts. Scalars are shown here; lists only with --json.
    private static void ShowSources(IAnsiConsole console, PointView view)
    {
        foreach (var (name, facts) in view.Manifest.Sources)
        {
            var plain = (facts as JsonObject ?? []).Where(fact => fact.Value is JsonValue).ToList();
            if (plain.Count > 0)
            {
                console.Heading(name);
                console.Facts([.. plain.Select(fact => (fact.Key, $"{fact.Value}"))]);
            }
        }
    }

    private static void ShowVolumes(IAnsiConsole console, PointView view)
    {
        if (VolumesFacts.Of(view.Manifest).Snapshots is [_, ..] snapshots)
        {
            console.Heading("Consistency of the volumes");
            console.Facts([.. snapshots.Select(snapshot => (snapshot.Name, snapshot.DescribeConsistency()))]);
        }
    }

    // To recreate a container, the user needs its image before the keys are decrypted.
    private static void ShowContainers(IAnsiConsole console, PointView view)
    {
        var bundles = KeyFacts.Of(view.Manifest)?.Bundles ?? [];
        if (bundles.Any(bundle => bundle.Containers.Count > 0))
        {
            console.Heading("Containers");
            console.Facts([
                .. bundles.SelectMany(bundle =>
                    bundle.Containers.Select(container => (container.Name, $"{container.Image} on {bundle.Host}"))
                ),
            ]);
        }
    }

    private static void ShowProofs(IAnsiConsole console, PointView view)
    {
        console.Heading("Proofs");
        var table = Tables.Create("TIME", "LEVEL", "OUTCOME", "BY");
        foreach (var proof in view.Proofs)
        {
            table.Row(
                HumanText.Time(proof.At),
                proof.Level.Word(),
                proof.Passed ? "passed" : $"FAILED: {HumanText.Count(proof.Findings.Count, "finding")}",
                $"{proof.By.Program} on {proof.By.Host}"
            );
        }

        console.Write(table);
    }
}
