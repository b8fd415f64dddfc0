using Dr.Application.Configuration;
using Dr.Application.Continuous;
using Dr.Catalogs;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Recovery;
using Dr.Runs;
using Dr.Segments;

namespace Dr.Application.Proving;

/// <summary>Replays the changes since the previous point onto that point, and compares the result with the new one.</summary>
/// <param name="folder">The folder of the sandbox.</param>
internal sealed class ChangesProof(
    ConfiguredPoints points,
    ProofOptions options,
    string folder,
    ProgramEnvironment environment,
    IProgress<RunEvent> progress
)
{
    private readonly IReadOnlyList<ISourceModule> _modules = SourceModules.Of(environment);

    /// <summary>What the last proof of a later point has found wrong with the changes of a source after that point.</summary>
    public static Finding? FindRecordedDamage(CatalogListing listing, RecoveryPointId point, string source) =>
        listing
            .Points.TakeWhile(entry => entry.Point.Id > point)
            .SelectMany(entry =>
                entry
                    .Proofs.Where(proof => proof is { Level: ProofLevel.Proven, Passed: true })
                    .MaxBy(proof => proof.At)
                    ?.Findings
                ?? []
            )
            .FirstOrDefault(finding =>
                finding.Code is Codes.Continuous.Damaged or Codes.Continuous.Differs && finding.Subject == source
            );

    /// <returns>Null if no source of the cluster has segments.</returns>
    public async Task<ChangesReport?> RunAsync(RecoveryPoint point, CancellationToken cancellationToken)
    {
        var followed = (await points.Segments.OutlineAsync(null, cancellationToken))
            .Select(chain => chain.Source)
            .Distinct()
            .Where(source => source == StreamIndex.Source || point.HasUsable(source))
            .ToList();
        if (followed.Count == 0)
        {
            return null;
        }

        var older = (await points.ListAsync(cancellationToken)).Points.Where(entry =>
            entry.Point.Id < point.Id && !entry.Point.IsInterim && entry.OwnState != PointState.Suspect
        );
        var covered = new List<CoveredPart>();
        var findings = new List<Finding>();
        foreach (var module in _modules.Where(module => module.Changes is not null && followed.Contains(module.Name)))
        {
            if (older.FirstOrDefault(entry => entry.Point.HasUsable(module.Name))?.Point is not { } earlier)
            {
                continue;
            }

            var found = await progress.StepAsync(
                $"proof/changes/{module.Name}",
                $"replay the changes since {earlier.Id}",
                () => EvaluateAsync(module, earlier, point, cancellationToken),
                result => result.FirstOrDefault()?.Message ?? "equal to the point",
                Phases.Replay
            );
            findings.AddRange(found);
            covered.AddRange(
                found.Count == 0
                    ? [new CoveredPart(module.Name, $"{earlier.Id} with the changes since equals this point")]
                    : []
            );
        }

        var logs = followed.Contains(StreamIndex.Source) ? await ProveDatabasesAsync(point, cancellationToken) : [];
        return new(
            [.. covered, .. logs.SelectMany(log => log.Covered)],
            [.. findings, .. logs.SelectMany(log => log.Findings)]
        )
        {
            LogBytesPerSecond = logs.Min(log => log.LogBytesPerSecond),
        };
    }

    private async Task<List<ChangesReport>> ProveDatabasesAsync(
        RecoveryPoint point,
        CancellationToken cancellationToken
    )
    {
        var reports = new List<ChangesReport>();
        var source = new RestoreSource.FromPoint(point, points.Opening()) { Catalog = points.Catalog };
        foreach (var module in _modules.OfType<IApplicationData>().Where(module => point.HasUsable(module.Name)))
        {
            await using var sandbox = await Sandbox.OpenAsync(folder, environment.Clock);
            reports.Add(
                await module.DatabaseLogs.ProveAsync(
                    ContextOf(module, sandbox, point.Manifest),
                    source,
                    progress,
                    cancellationToken
                )
            );
        }

        return reports;
    }

    private ProofContext ContextOf(ISourceModule module, Sandbox sandbox, Manifest manifest) =>
        new(
            manifest,
            sandbox,
            options,
            new ServerPrograms(environment.Variable("PATH")),
            new SkippedParts(new PartCatalog(_modules).DefinitionsIn(manifest), options, [module.Name]),
            environment.Random
        );

    private async Task<IReadOnlyList<Finding>> EvaluateAsync(
        ISourceModule module,
        RecoveryPoint earlier,
        RecoveryPoint later,
        CancellationToken cancellationToken
    )
    {
        var retake = $"take a new point with `dr-service backup {later.Cluster}`";
        using var late = new CancellationTokenSource(options.Deadline, environment.Clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        try
        {
            await using var sandbox = await Sandbox.OpenAsync(folder, environment.Clock);
            var source = await new MomentChoice(points, _modules, sandbox.Folder, environment.Clock).BetweenAsync(
                module.Name,
                earlier,
                later,
                stop.Token
            );
            var differences = source is null
                ? null
                : await module.Changes!.CompareAsync(
                    new ReplayProofContext(
                        source,
                        new RestoreSource.FromPoint(later, source.Reader),
                        sandbox.Folder,
                        token => RestoreAsync(module, sandbox, source, token)
                    ),
                    stop.Token
                );
            if (differences is [_, ..] && await WasRolledBackAsync(module, later, stop.Token))
            {
                var cause = $"the source was restored before {later.Id} was taken, while Dr was not following it";
                return [NotProven(Severity.Warning, module, cause, retake)];
            }

            var lacking = source is null
                ? "the segments do not reach from one point to the other"
                : "nothing to compare with is available here";
            return differences is null
                ? [NotProven(Severity.Notice, module, lacking, "")]
                : [.. differences.Select(text => Differs(module.Name, earlier.Id, later.Id, text))];
        }
        catch (DrException exception) when (exception.Code == ErrorCode.Damaged)
        {
            var hint = $"{exception.Hint}; find what changes the store, then {retake}";
            return
            [
                new Finding(Severity.Critical, Codes.Continuous.Damaged, module.Name, exception.Message, hint)
                {
                    IsDamage = true,
                },
            ];
        }
        catch (Exception exception)
            when (exception is DrException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // The point's own proof stands, whatever happens to this one.
            const string Hint = "fix the cause, then run `dr-service prove` again";
            return [NotProven(Severity.Warning, module, exception.Message, Hint)];
        }
    }

    // Before the point began, Dr had already stored changes beyond its position. Without this evidence, a difference is damage.
    private async Task<bool> WasRolledBackAsync(
        ISourceModule module,
        RecoveryPoint point,
        CancellationToken cancellationToken
    )
    {
        var position = module.Changes!.PositionOf(point.Manifest);
        var chains = await points.Segments.OutlineAsync(module.Name, cancellationToken);
        var ends = await points.Segments.NewestAsync(chains.Where(chain => chain.Id <= point.Id), cancellationToken);
        return ends.Values.Any(end => end.To.Offset > position?.Offset && end.WrittenAt < point.StartedAt);
    }

    private async Task<Inventory?> RestoreAsync(
        ISourceModule module,
        Sandbox sandbox,
        RestoreSource.FromPoint source,
        CancellationToken cancellationToken
    )
    {
        var manifest = source.Point.Manifest;
        var catalog = new PartCatalog(_modules);
        var context = ContextOf(module, sandbox, manifest);
        var inventory = new Inventory(manifest.Cluster, []);
        inventory = context.Skipped.IsTried(module.Name)
            ? await module.PrepareProofAsync(context, inventory, cancellationToken)
            : inventory;
        if (catalog.PlacedIn(inventory).Count == 0)
        {
            return null;
        }

        await new SandboxRestore(sandbox, environment, progress).RunAsync(inventory, source, cancellationToken);
        return inventory;
    }

    private static Finding NotProven(Severity severity, ISourceModule module, string why, string hint) =>
        new(
            severity,
            Codes.Continuous.NotProven,
            module.Name,
            $"the changes since the previous point were not proven: {why}",
            hint
        );

    private static Finding Differs(string source, RecoveryPointId earlier, RecoveryPointId later, string text)
    {
        var unsealed = new Finding(
            Severity.Critical,
            Codes.Continuous.Differs,
            source,
            $"{earlier} with the stored changes of {source} differs from {later}",
            "moments after the new point are not affected; do not rely on those between the two points"
        );
        return unsealed with
        {
            Message = $"after the changes since {earlier}, {text}",
            IsDamage = true,
            Unsealed = unsealed,
        };
    }
}
