using Dr.Capture;
using Dr.Infrastructure.Yaml;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Modules.Checks;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Testing.Points;

namespace Dr.Architecture.Tests;

/// <summary>A complete source in one file: it backs up one text file, which is its only item.</summary>
internal sealed class NotesModule : ISourceModule
{
    public const string Source = "notes";
    public static readonly ArtifactName Artifact = ArtifactName.Parse("notes/notes.txt");

    public string Name => Source;

    public IReadOnlyList<PartDefinition> Definitions =>
        [
            new(Name)
            {
                Order = 90,
                // Only an example. Most parts need and exclude no other.
                Excludes = [new("load-balancer", "notes need no load balancer")],
                ProofPrograms = "editor",
                UsesOneServer = true,
                HasHistory = true,
                Sizes = [new(Name, plan => plan.NotesSize, WriteAction.Id)],
            },
        ];

    public IReadOnlyList<(string Prefix, string Page)> Runbooks => [("notes.", "notes-lost.md")];

    public IConfiguredSource? Configure(YamlSection cluster) =>
        cluster.Section(Name, section => new NotesOptions(section.RequiredPath("file")));

    public Inventory ReadInventory(YamlSection root, Inventory inventory) =>
        inventory with
        {
            Notes = root.Section(Name, section => new NotesTarget(section.RequiredPath("file"))),
        };

    public Inventory Target(ItemRequest request, Inventory inventory)
    {
        var original = request.Sources.OfType<NotesOptions>().Single().Path;
        return inventory with { Notes = new NotesTarget(request.As is null ? original : $"{original}.{request.As}") };
    }

    public Inventory TakeOver(Inventory planned, Inventory here) =>
        planned.Notes is null ? planned : planned with { Notes = here.Notes };

    public Task<IReadOnlyList<RequiredProgram>> FindProgramsAsync(
        ProgramSearch search,
        CancellationToken cancellationToken
    )
    {
        var path = search.Installed.Find(search.Context.Programs.FolderOf("editor"), "ed");
        return Task.FromResult<IReadOnlyList<RequiredProgram>>([new("ed", "editing notes", path, "install ed")]);
    }

    public IPartBrowser Browse(RestoreSource.FromPoint source, string scratch) => new NotesBrowser(source);

    public IReadOnlyList<IRestorePart> Parts(RestoreSetup setup) => [new NotesRestore()];

    public Task<Inventory> PrepareProofAsync(
        ProofContext context,
        Inventory inventory,
        CancellationToken cancellationToken
    ) => Task.FromResult(inventory with { Notes = new NotesTarget(context.Sandbox.PathOf("notes.txt")) });

    public SourceVerdict? Evaluate(Manifest manifest, RestorePlan plan, RestoreReport report) =>
        report.Notes is { } notes
            ? new SourceVerdict($"{notes.Bytes} bytes", notes.Bytes == (long)manifest.Sources[Name]!["bytes"]!)
            : null;

    public PlanLines? Describe(RestorePlan plan) =>
        plan.NotesSize is { } size ? new([("holds", $"{size} bytes of notes")]) : null;

    public IEnumerable<ReportLines> Describe(RestoreReport report) =>
        report.Notes is { } notes ? [new(Name, [("notes", $"{notes.Bytes} bytes written")])] : [];

    private sealed record NotesOptions(string Path) : IConfiguredSource
    {
        public string Name => Source;

        public ISource CreateSource(SourceContext context) =>
            new BytesSource(Name, ($"{Artifact}", File.ReadAllBytes(Path)))
            {
                Facts = new() { ["bytes"] = new FileInfo(Path).Length },
            };

        public Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken) =>
            list.CheckAsync(Name, Path, () => Task.FromResult($"{new FileInfo(Path).Length} bytes"));
    }

    private sealed class NotesBrowser(RestoreSource.FromPoint source) : IPartBrowser
    {
        private const string Item = "today";

        public async Task<List<PointItem>> ListAsync(string prefix, bool withSizes, CancellationToken cancellationToken)
        {
            using var plain = new MemoryStream();
            await source.CopyAsync(Artifact, plain, cancellationToken);
            return prefix is "" or Item ? [new(Item, plain.Length, PointItem.FingerprintOf(plain.ToArray()))] : [];
        }

        public async Task<WrittenItem?> WriteAsync(string name, Stream output, CancellationToken cancellationToken)
        {
            await (name == Item ? source.CopyAsync(Artifact, output, cancellationToken) : Task.CompletedTask);
            return name == Item ? new(IsSecret: false) : null;
        }

        public void Dispose() { }
    }

    private sealed class NotesRestore : IRestorePart
    {
        public string Name => Source;

        public Task<PreflightReport> PreflightAsync(
            Inventory inventory,
            RestoreSource? source,
            CancellationToken cancellationToken
        ) =>
            Task.FromResult(new PreflightReport([]) { Notes = new NotesPreflight(File.Exists(inventory.Notes!.File)) });

        public Task<RestorePlan> PlanAsync(
            RestorePlan plan,
            RestoreSource source,
            CancellationToken cancellationToken
        ) =>
            Task.FromResult(
                (
                    plan with
                    {
                        NotesSize = (long)((RestoreSource.FromPoint)source).Point.Manifest.Sources[Source]!["bytes"]!,
                    }
                ).With(
                    [],
                    [
                        new RestoreStep(WriteAction.Id, "write the notes", [], "remove the file")
                        {
                            Host = plan.Inventory.Hosts.FirstOrDefault()?.Name,
                        }
                            .AfterBarriers(PlanBarrier.Claimed, PlanBarrier.ServicesStopped)
                            .BeforeBarriers(PlanBarrier.Finished),
                    ]
                )
            );

        public IReadOnlyList<IStepAction> Actions(RestorePlan plan, RestoreSource source) =>
            [new WriteAction((RestoreSource.FromPoint)source)];

        public IEnumerable<RestoreItem> Rows(RestorePlan plan, RestoreReport report) =>
            report.Notes is null ? [] : [new(Name, Name)];

        public RestoreReport Observe(RestoreReport report, RestorePlan plan, IReadOnlyList<JournalEntry> entries) =>
            report with
            {
                Notes = entries.FactsOf<NotesObservation>(WriteAction.Id),
            };
    }

    private sealed class WriteAction(RestoreSource.FromPoint source) : IStepAction
    {
        public const string Id = "notes/write";

        public string Name => Id;

        public bool RerunOnResume => true;

        public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
        {
            using var plain = new MemoryStream();
            await source.CopyAsync(Artifact, plain, cancellationToken);
            await File.WriteAllBytesAsync(context.Plan.Inventory.Notes!.File, plain.ToArray(), cancellationToken);
            return StepOutcome.With("written", new NotesObservation(plain.Length), []);
        }
    }
}

internal sealed record NotesTarget(string File);

internal sealed record NotesPreflight(bool Exists);

internal sealed record NotesObservation(long Bytes);

internal static class NotesSections
{
    extension(Inventory inventory)
    {
        public NotesTarget? Notes
        {
            get => inventory.Section<NotesTarget>("notes");
            set => inventory.SetSection("notes", value);
        }
    }

    extension(PreflightReport report)
    {
        public NotesPreflight? Notes
        {
            get => report.Section<NotesPreflight>("notes");
            set => report.SetSection("notes", value);
        }
    }

    extension(RestorePlan plan)
    {
        public long? NotesSize
        {
            get => plan.Section<long?>("notesSize");
            set => plan.SetSection("notesSize", value);
        }
    }

    extension(RestoreReport report)
    {
        public NotesObservation? Notes
        {
            get => report.Section<NotesObservation>("notes");
            set => report.SetSection("notes", value);
        }
    }
}
