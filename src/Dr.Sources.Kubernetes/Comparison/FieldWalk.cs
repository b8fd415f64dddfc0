using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>Walks two objects side by side and records the differences. Use once.</summary>
internal sealed class FieldWalk(AddedFields added)
{
    private readonly List<FieldDifference> _differences = [];

    public IReadOnlyList<FieldDifference> Differences => _differences;

    public void Members(JsonObject wanted, JsonObject found, ComparedPlace place, Func<string, bool>? isSkipped = null)
    {
        foreach (var (key, value) in wanted)
        {
            if (isSkipped?.Invoke(key) != true)
            {
                Member(value, found, place.Member(key));
            }
        }

        foreach (var (key, value) in found)
        {
            if (value is not null && isSkipped?.Invoke(key) != true && wanted.At(key) is null)
            {
                More(value, place.Member(key));
            }
        }
    }

    private void Member(JsonNode? wanted, JsonObject parent, ComparedPlace at)
    {
        if (parent.At(at.Key) is { } found)
        {
            Node(wanted, found, at);
        }
        else if (!IsEmptyValue(wanted, at))
        {
            _differences.Add(new FieldDifference(at.Pointer, "is missing"));
        }
    }

    private void More(JsonNode found, ComparedPlace at)
    {
        if (IsEmptyValue(found, at) || added.Evaluate(at, found) is not { } kind)
        {
            return;
        }

        if (kind == DifferenceKind.Unknown && found is JsonObject fields)
        {
            Members([], fields, at);
        }
        else
        {
            _differences.Add(new FieldDifference(at.Pointer, "was not captured", kind));
        }
    }

    private void Node(JsonNode? wanted, JsonNode found, ComparedPlace at)
    {
        switch (wanted, found)
        {
            case (JsonObject members, JsonObject other):
                Members(members, other, at);
                break;
            case (JsonArray items, JsonArray others) when others.Count > items.Count:
                Grown(items, others, at);
                break;
            case (JsonArray items, JsonArray others):
                Items(items, others, at);
                break;
            case (null, _):
                break;
            default:
                if (!SameValue.Are(wanted, found) && !AreSameNotes(wanted, found, at) && !added.IsAuthority(at))
                {
                    _differences.Add(new FieldDifference(at.Pointer, "has another value"));
                }

                break;
        }
    }

    private void Items(JsonArray wanted, JsonArray found, ComparedPlace at)
    {
        if (wanted.Count != found.Count)
        {
            _differences.Add(Count(wanted, found, at, DifferenceKind.Changed));
            return;
        }

        for (var i = 0; i < wanted.Count; i++)
        {
            Item(wanted[i], found[i], at.Item(i));
        }
    }

    private void Grown(JsonArray wanted, JsonArray found, ComparedPlace at)
    {
        var missing = FirstMissing(wanted, found, at);
        if (missing is { } index)
        {
            _differences.Add(
                added.Grows(at)
                    ? new FieldDifference($"{at.Pointer}/{index}", "is missing")
                    : Count(wanted, found, at, DifferenceKind.Changed)
            );
        }
        else if (!added.Grows(at))
        {
            _differences.Add(Count(wanted, found, at, DifferenceKind.Added));
        }
    }

    /// <summary>Null if all expected items are present in order. Other items may be between them.</summary>
    private int? FirstMissing(JsonArray wanted, JsonArray found, ComparedPlace at)
    {
        var next = 0;
        for (var i = 0; i < wanted.Count; i++)
        {
            while (next < found.Count && !IsSame(wanted[i], found[next], at.Item(i)))
            {
                next++;
            }

            if (next++ >= found.Count)
            {
                return i;
            }
        }

        return null;
    }

    private bool AreSameNotes(JsonNode wanted, JsonNode found, ComparedPlace at) =>
        AutoscalerNotes.Read(at, wanted) is { } notes
        && AutoscalerNotes.Read(at, found) is { } others
        && IsSame(notes, others, at);

    private bool IsSame(JsonNode? wanted, JsonNode? found, ComparedPlace at)
    {
        var walk = new FieldWalk(added);
        walk.Item(wanted, found, at);
        return walk._differences.TrueForAll(difference => difference.Kind == DifferenceKind.Unknown);
    }

    private void Item(JsonNode? wanted, JsonNode? found, ComparedPlace at)
    {
        if (found is not null)
        {
            Node(wanted, found, at);
        }
        else if (wanted is not null)
        {
            _differences.Add(new FieldDifference(at.Pointer, "is missing"));
        }
    }

    private static FieldDifference Count(JsonArray wanted, JsonArray found, ComparedPlace at, DifferenceKind kind) =>
        new(at.Pointer, $"has {found.Count} items instead of {wanted.Count}", kind);

    // An empty selector selects everything, while an absent one selects nothing or defers to another setting.
    private static bool IsEmptyValue(JsonNode? node, ComparedPlace at) =>
        node is null
        || (
            node is JsonObject { Count: 0 } or JsonArray { Count: 0 }
            && !at.Key.EndsWith("elector", StringComparison.Ordinal)
        );
}
