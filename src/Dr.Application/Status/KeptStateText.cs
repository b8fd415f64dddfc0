using Dr.Infrastructure.Wording;
using Dr.Protection;

namespace Dr.Application.Status;

/// <summary>The last state of an application, a claim or a cluster, in words. Pure.</summary>
public static class KeptStateText
{
    public const string DeletedHeading = "Deleted applications";

    /// <summary>Those that are gone, and those whose claim exists. A deleted application stands for its claims.</summary>
    public static IEnumerable<IGrouping<string, KeptState>> ByHeading(
        IEnumerable<KeptState> kept,
        IReadOnlyList<DeletedApplication> deleted
    ) =>
        from state in kept
        where !deleted.Any(application => state.Name.StartsWith($"{application.Name}/", StringComparison.Ordinal))
        orderby state.Exists
        group state by state.Exists ? "Earlier states of existing claims" : "Gone, and still restorable";

    public static string DescribeEnd(this DeletedApplication deleted) =>
        $"kept until {deleted.Until.UtcDateTime:yyyy-MM-dd}";

    public static string DescribeEnd(this KeptState state) =>
        state switch
        {
            { Until: { } until } => $"kept until {until.UtcDateTime:yyyy-MM-dd}",
            { IsOfReplacedCluster: true } => "kept until its cluster is restored or released",
            _ =>
                $"kept until it is restored, or you run `dr-service release {state.Name} {state.Backup.Point} --replaced-cluster`",
        };

    public static string Describe(this KeptState state) =>
        $"{state.Why}; {HumanText.Size(state.Backup.Bytes)}, {state.DescribeEnd()}; {ApplicationCommands.OptionOf(state.Backup)}";
}
