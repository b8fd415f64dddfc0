using Dr.Infrastructure.Wording;
using Dr.Protection;

namespace Dr.Application.Status;

/// <summary>The last state of a claim or a cluster that is gone, in words. Pure.</summary>
public static class KeptStateText
{
    public const string Heading = "Gone, and still restorable";

    public static string DescribeEnd(this KeptState state) =>
        state.Until is { } until
            ? $"kept until {until.UtcDateTime:yyyy-MM-dd}"
            : "kept until it is restored, or you end that with `dr-service release --replaced-cluster`";

    public static string Describe(this KeptState state) =>
        $"{state.Why}; {HumanText.Size(state.Backup.Bytes)}, {state.DescribeEnd()}; {ApplicationCommands.OptionOf(state.Backup)}";
}
