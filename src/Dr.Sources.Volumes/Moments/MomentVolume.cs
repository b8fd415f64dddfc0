using Dr.Errors;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Moments;

/// <summary>A volume whose changes a node sets aside, and what its rounds have shown.</summary>
internal sealed class MomentVolume(string name, SessionHost node, bool wasQuiet)
{
    private const int MaxPaths = 10_000;

    private readonly Dictionary<string, int> _changes = [];

    public string Name => name;

    public SessionHost Node => node;

    /// <summary>Whether it differs from its first pass.</summary>
    public bool WasChanged { get; private set; }

    /// <inheritdoc cref="TrackVolume.IsQuiet"/>
    public bool IsQuiet => wasQuiet && !WasChanged;

    /// <summary>Why its changes cannot be set aside; otherwise null.</summary>
    public DrException? Failure { get; set; }

    /// <summary>The rounds of the last search that its changes have spoiled.</summary>
    public int SpoiledRounds { get; private set; }

    /// <inheritdoc cref="VolumeRound.CannotConverge"/>
    public bool CannotConverge { get; private set; }

    /// <summary>The time that it has cost in the last search.</summary>
    public TimeSpan Elapsed { get; private set; }

    /// <summary>The paths that have spoiled those rounds, the most frequent first.</summary>
    public IReadOnlyList<string> Busiest =>
        [.. _changes.OrderByDescending(pair => pair.Value).Select(pair => pair.Key)];

    public void BeginSearch()
    {
        _changes.Clear();
        SpoiledRounds = 0;
        Elapsed = TimeSpan.Zero;
    }

    public void Record(VolumeRound round)
    {
        WasChanged |= round.WasChanged;
        Elapsed += round.Elapsed;
        CannotConverge = round is { CannotConverge: true, Changed.Count: > 0 };
        SpoiledRounds += round.Changed.Count > 0 ? 1 : 0;
        foreach (var path in round.Changed.Where(path => _changes.Count < MaxPaths || _changes.ContainsKey(path)))
        {
            _changes[path] = _changes.GetValueOrDefault(path) + 1;
        }

        if (round.Failure is { } failure)
        {
            Failure = Explain(failure);
        }
    }

    private SourceUnavailableException Explain(Failure failure) =>
        failure.Kind == FailureKind.NoSpace
            ? new(
                $"its changed files need more space in {node.Folder} on {node.Host.Name} than Dr may use",
                "add space there, or set volumes.directory in dr.yaml to a larger disk"
            )
            : new(
                $"its changes could not be set aside on {node.Host.Name}\n{failure.Reason}",
                "run the backup again when the volume is less busy"
            );
}
