using Dr.History.Changes;

namespace Dr.History.Undo;

/// <summary>Records when a command may have worked in the namespaces that a timeline does not keep, without decoding any value.</summary>
internal sealed class SkippedChanges
{
    // At kubectl's pace, this is a command with at least 300 objects.
    private const int CommandSeconds = 60;

    private static readonly string[] s_routine =
    [
        "controllerrevisions",
        "endpointslices",
        "events",
        "leases",
        "pods",
        "replicasets",
    ];

    private readonly HashSet<(long Second, string Space)> _seen = [];

    /// <param name="path">The segments of its key after the prefix.</param>
    /// <param name="value">Empty for a deletion.</param>
    public void Note(string[] path, ReadOnlySpan<byte> value, DateTimeOffset time)
    {
        // The deletion of an object with a finalizer begins as a change.
        var mayBeOfUser =
            value.IsEmpty
            || path[0] is "namespaces" or "persistentvolumeclaims" or "secrets"
            || value.IndexOf("deletionTimestamp"u8) >= 0
            || value.IndexOf("kubectl"u8) >= 0;
        if (mayBeOfUser && !s_routine.Contains(path[0]) && ObjectKeys.SpaceOf(path) is { } space)
        {
            _seen.Add((time.ToUnixTimeSeconds(), space));
        }
    }

    /// <summary>The namespaces that the commands at these times may have reached.</summary>
    public HashSet<string> SpacesAround(IEnumerable<DateTimeOffset> times)
    {
        var bySecond = _seen.ToLookup(change => change.Second, change => change.Space);
        return
        [
            .. times
                .Select(time => time.ToUnixTimeSeconds())
                .Distinct()
                .Where(second => Around(second, 1).Any())
                .SelectMany(second => Around(second, CommandSeconds)),
        ];

        IEnumerable<string> Around(long second, int distance) =>
            Enumerable.Range(-distance, (2 * distance) + 1).SelectMany(offset => bySecond[second + offset]);
    }
}
