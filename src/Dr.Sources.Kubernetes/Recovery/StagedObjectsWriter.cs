using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Order;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Secrets;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Selects objects from an archive and stages them. Overwrites the files of an earlier process.</summary>
internal sealed class StagedObjectsWriter(ObjectsInventory inventory)
{
    private const int MaxNamed = 3;

    private readonly ObjectSelection _selection = new(inventory.Namespaces, inventory.Select);
    private readonly Dictionary<string, int> _leftOut = new(StringComparer.Ordinal);
    private readonly HashSet<ObjectNeed> _alongside = [];
    private readonly SortedDictionary<string, (int Count, string First)> _finalizers = new(StringComparer.Ordinal);
    private readonly SecretInventory _secrets = new();

    public PlannedChanges Changes { get; init; } = new(inventory);

    /// <summary>See <see cref="RestoreCautions"/>.</summary>
    public List<Finding> Cautions { get; } = [];

    /// <summary>How many were left out, by the code of the rule.</summary>
    public IReadOnlyDictionary<string, int> LeftOut => _leftOut;

    /// <inheritdoc cref="ObjectsObservation.NotSelected"/>
    public List<string> NotSelected { get; } = [];

    /// <summary>Finalizers that Kubernetes itself does not handle, with the number of objects that have each and the first of them.</summary>
    public IReadOnlyDictionary<string, (int Count, string First)> Finalizers => _finalizers;

    /// <summary>Secrets that the chosen objects name.</summary>
    public IReadOnlyList<SecretNeed> Secrets => _secrets.ToNeeds();

    /// <summary>Objects in a dependency cycle.</summary>
    public IReadOnlyList<ObjectName> Cycles { get; private set; } = [];

    /// <summary>Null unless the request was resolved.</summary>
    public DecodedObjects? Decoded { get; init; }

    /// <inheritdoc cref="RecordedObjects.OutsideEtcd"/>
    public IReadOnlySet<string> OutsideEtcd { get; init; } = new HashSet<string>();

    /// <param name="tar">Null if all objects are among <see cref="Decoded"/>.</param>
    public async Task WriteAsync(string? tar, string folder, CancellationToken cancellationToken)
    {
        var archive = tar is null ? null : new ObjectArchive(tar);
        WriteStatuses(archive, StagedObjects.StatusIn(folder));
        _alongside.UnionWith(Changes.Needs);
        var noted = Path.Combine(folder, "staged.needs");
        await using (var plain = LocalFiles.Create(StagedObjects.FileIn(folder)))
        await using (var output = new BufferedStream(plain, 1 << 18))
        await using (var notes = StagedLines.Create(noted))
        {
            foreach (var stored in RecordedObjects.Read(Decoded, archive, OutsideEtcd))
            {
                cancellationToken.ThrowIfCancellationRequested();
                Put(stored, output, notes);
            }

            // A resumed run reads this file, also after a power failure.
            await output.FlushAsync(cancellationToken);
            plain.Flush(flushToDisk: true);
        }

        Cycles = StagedOrder.Write(noted, StagedObjects.NamesIn(folder), ComesAlong);
        File.Delete(noted);
    }

    // Namespaces and definitions are staged even if not selected. They are restored if a selected object belongs to them.
    private bool ComesAlong(ObjectName name)
    {
        var comes = _alongside.Contains(ObjectNeed.For(name));
        if (!comes)
        {
            LeaveOut(RestoreRules.NotSelected, name);
        }

        return comes;
    }

    private void LeaveOut(LeftOutRule why, ObjectName name)
    {
        _leftOut[why.Code] = _leftOut.GetValueOrDefault(why.Code) + 1;
        if (why == RestoreRules.NotSelected && NotSelected.Count < MaxNamed)
        {
            NotSelected.Add($"{name}");
        }
    }

    private void WriteStatuses(ObjectArchive? archive, string file)
    {
        if (Decoded is null)
        {
            archive!.Extract(ArchiveEntries.Status, file);
            if (inventory.NamespaceMapping is null)
            {
                return;
            }
        }

        var statuses = (Decoded?.Statuses ?? StagedLines.Read<ObjectStatus>(file)).ToList();
        using var output = StagedLines.Create(file);
        statuses.ForEach(status =>
            StagedLines.Write(output, status with { Namespace = Changes.Mapping.Of(status.Namespace) })
        );
    }

    private void Put(StoredObject stored, BufferedStream output, Stream notes)
    {
        var entry = stored.Entry;
        var name = stored.Name;
        var isTemplate = Changes.IsTemplate(stored.Name);
        var why = isTemplate ? null : RestoreRules.Why(name, entry, inventory);
        if (
            Changes.IsOmitted(name)
            || !(isTemplate || ObjectSelection.BringsAlong(name) || stored.IsIn(_selection, null))
        )
        {
            LeaveOut(why ?? RestoreRules.NotSelected, name);
            return;
        }

        var content = stored.Parse();
        var isCovered = isTemplate || stored.IsIn(_selection, content);
        name = Changes.Apply(name, content);
        if (isCovered && RestoreCautions.Of(name, content, inventory) is { } caution)
        {
            Cautions.Add(caution);
        }

        var isSelected = why is null && isCovered;
        if (why is not null || (!isSelected && !ObjectSelection.BringsAlong(name)))
        {
            LeaveOut(why ?? RestoreRules.NotSelected, name);
            return;
        }

        var needs = RestoreNode.Of(name, content, entry.Owners).Needs;
        if (isSelected)
        {
            _secrets.Add(SecretReferences.In(name, content));
            _alongside.UnionWith(needs.Where(need => need.Kind is "Namespace" or "CustomResourceDefinition"));
            Note(name, content);
        }

        var offset = output.Position;
        JsonSerializer.Serialize(output, content, DrJson.Line);
        var length = (int)(output.Position - offset);
        output.WriteByte((byte)'\n');
        StagedLines.Write(
            notes,
            new StagedPlace(
                StagedName.Of(name, entry.Owners),
                [.. needs.Select(StagedNeed.Of)],
                offset,
                length,
                isSelected
            )
        );
    }

    private void Note(ObjectName name, JsonObject content)
    {
        foreach (var finalizer in (content["metadata"]?["finalizers"] as JsonArray ?? []).Select(item => $"{item}"))
        {
            if (!KnownFinalizers.Has(finalizer))
            {
                var (count, first) = _finalizers.GetValueOrDefault(finalizer, (0, $"{name}"));
                _finalizers[finalizer] = (count + 1, first);
            }
        }
    }
}
