using Dr.History.Decoding;
using Dr.Infrastructure.KubernetesApi;
using Dr.Segments;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.History.Undo;

/// <summary>Turns a decoded choice into the value that the plan holds: without the cluster's own objects, and with the losses.</summary>
/// <param name="isCopy">A copy undoes nothing, so what it leaves out is not a loss.</param>
internal sealed class ResolvedList(ObjectChoice choice, StateDecoder decoder, ObjectNames names, bool isCopy)
{
    private readonly List<ResolvedObject> _objects = [];
    private readonly List<LostObject> _losses = [];
    private readonly SortedSet<string> _locks = new(StringComparer.Ordinal);

    public ResolvedObjects Create()
    {
        var services = new ServicesWithSelector();
        foreach (var chosen in choice.Objects.Values.Where(chosen => chosen.State.Name.Type == ApiTypes.Services))
        {
            services.Note(decoder.Find(chosen.State) ?? []);
        }

        choice.Objects.Values.ToList().ForEach(chosen => Add(chosen, new ObjectRules(services)));
        foreach (var (removal, kind) in choice.Losses.Values.OrderByDescending(loss => loss.Removal.Order))
        {
            if (choice.Objects.GetValueOrDefault(removal.Last.Key) is null or { Role: ObjectRole.Needed })
            {
                var when = $"{(removal.IsCompared ? "before" : "at")} {RestoreMoment.Text(removal.Time)}";
                Lose(
                    removal.Last,
                    kind,
                    $"it was deleted {when}, and {(kind == LossKind.Missing ? "is still missing" : "stays deleted")}; `dr-restore restore {names.Of(removal.Last.Name)}` restores it, and `{removal.Root.Option}` all that went with it"
                );
            }
        }

        foreach (var effect in choice.SideEffects.Values.OrderBy(effect => effect.Change.Order))
        {
            Lose(effect.Change, effect.Kind, effect.Describe(names.Of(effect.Change.Name)));
        }

        var locked = _locks.Count == 0 ? null : EncryptionFile.Lacking(_locks);
        return new(_objects)
        {
            Losses = _losses,
            SecretsObstacle = locked is null ? null : new(locked.Message, locked.Hint),
        };
    }

    private void Add(Chosen chosen, ObjectRules rules)
    {
        var state = chosen.State;
        var isWanted = chosen.Role is ObjectRole.Selected or ObjectRole.Related;
        if (decoder.Find(state) is not { } content)
        {
            if (isWanted && state.Name.Type == ApiTypes.Secrets && state.Facts!.Lock is { } key)
            {
                _locks.Add(key);
            }
            else if (isWanted)
            {
                Lose(
                    state,
                    LossKind.Unreadable,
                    "the API server of the sandbox cannot decode its stored value; `dr-restore get` prints it from the export"
                );
            }

            return;
        }

        // The labels of an encrypted object were not known when it was chosen.
        if (
            rules.Why(state.Name, content) is not null
            || (chosen.Role == ObjectRole.Selected && state.Facts!.Items.Count == 0)
        )
        {
            return;
        }

        _objects.Add(
            new(state.Value.Version, chosen.Role)
            {
                NeededBy = chosen.Role == ObjectRole.Needed ? chosen.NeededBy : null,
                Volume = chosen.Role == ObjectRole.Needed ? content.TextAt("spec", "volumeName") : null,
            }
        );
        var rule = RestoreRules.Why(state.Name, RestoreRules.WouldRunAgain(state.Name.Type, content, isCopy), new());
        if (isWanted && !isCopy && (rule == RestoreRules.Finished || rule == RestoreRules.Order))
        {
            Lose(state, LossKind.Unwanted, "it stays deleted, because creating it would repeat its work");
        }
    }

    private void Lose(ObjectState state, LossKind kind, string reason) =>
        _losses.Add(new(state.Value.Version, names.Of(state.Name), kind, reason));
}
