using Dr.Infrastructure.Wording;
using Dr.Protection;

namespace Dr.Application.Status;

/// <summary>The last state of a claim or a cluster that is gone, in words. Pure.</summary>
public static class KeptStateText
{
    public const string Heading = "Gone, and still restorable";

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
