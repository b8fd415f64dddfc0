using Dr.History.Changes;
using Dr.Modules.Browsing;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Selection;

namespace Dr.History.Undo;

/// <summary>The end of one object's life, from the first change that announces it.</summary>
/// <param name="born">The state with which that life began, or the first that is known.</param>
/// <param name="last">The state before the removal began.</param>
/// <param name="start">The change with which it began.</param>
internal sealed class Removal(ObjectState born, ObjectState last, ObjectState start)
{
    public ObjectState Born => born;

    public ObjectState Last => last;

    public ObjectState Start => start;

    public StateFacts Facts => last.Facts!;

    public int Order => start.Order;

    public DateTimeOffset Time => start.Time;

    /// <summary>It was found by comparing two points, so it happened at some time before <see cref="Time"/>.</summary>
    public bool IsCompared => start.After is null;

    /// <summary>The change that has completed it or taken it back; null while it lasts.</summary>
    public ObjectState? End { get; set; }

    /// <summary>The next state in which an object of this name is alive; null if there is none.</summary>
    public ObjectState? Return { get; set; }

    /// <summary>The removal of its namespace, definition, owner or Helm release, if it has followed from that.</summary>
    public Removal? Cause { get; set; }

    public List<Removal> Consequences { get; } = [];

    /// <summary>An upgrade or a rollback of its Helm release has deleted it.</summary>
    public bool IsOfDeployment => Deployment is not null;

    /// <summary>The first state of the record of that revision.</summary>
    public ObjectState? Deployment { get; set; }

    /// <summary>It happened while a rollback by Dr had stopped its application, and that rollback has started it again.</summary>
    public bool IsOfRollback { get; set; }

    /// <summary>It is the mark with which <c>helm uninstall</c> begins.</summary>
    public bool IsUninstall => start.Facts?.Record is { IsRemoval: true };

    /// <summary>Whether it may have removed objects of any namespace.</summary>
    public bool MaySpread =>
        IsUninstall
        || (last.Space is null && (Consequences.Count > 0 || last.Name.Type.Name == CustomTypes.Definitions));

    public Keeper Keeper => IsOfDeployment && Facts.Keeper == Keeper.User ? Keeper.Controller : Facts.Keeper;

    public Removal Root => Cause?.Root ?? this;

    /// <summary>This one, and all that has followed from it.</summary>
    public IEnumerable<Removal> Tree => Consequences.SelectMany(consequence => consequence.Tree).Prepend(this);

    /// <summary>The option that gives the state just before it.</summary>
    public string Option =>
        start.After is { } after ? $"--at-revision {after}" : start.Interval.Before(ToChange(""), null);

    public HistoryChange ToChange(string name) =>
        new(RestoreParts.Objects, name, ChangeType.Deleted, Time) { Interval = start.Interval, After = start.After };
}
