using Dr.Modules.Measurements;

namespace Dr.Sources.Machines.Grading;

/// <summary>Compares host measurements with a profile. Pure.</summary>
public static class HostGrading
{
    private static readonly (Figure Figure, Func<HostMeasurement, double?> Value)[] s_figures =
    [
        (Figures.Cores, host => host.Cores),
        (Figures.Memory, host => host.MemoryBytes),
        (Figures.FreeDisk, host => host.FreeBytes),
        (Figures.SyncP99, host => host.SyncP99),
        (Figures.SequentialWrite, host => host.SequentialWrite),
    ];

    // Graded only if present: most hosts have no thin pool, and btrfs does not count inodes.
    private static readonly (Figure Figure, Func<HostMeasurement, double?> Value)[] s_ofSome =
    [
        (Figures.FreeInodes, host => host.FreeInodes),
        (Figures.ThinPoolFree, host => host.Docker?.ThinPoolFree),
    ];

    /// <param name="hosts">The hosts that could be measured. Hosts on one machine share one disk measurement.</param>
    public static IReadOnlyList<Graded> Evaluate(IReadOnlyList<HostMeasurement> hosts, HardwareProfile profile)
    {
        var graded = new List<Graded>();
        var reference = Reference(hosts);
        foreach (var host in hosts)
        {
            foreach (var (figure, value) in s_figures)
            {
                Add(graded, host, figure, value(host), profile);
            }

            foreach (var (figure, value) in s_ofSome.Where(check => check.Value(host) is not null))
            {
                Add(graded, host, figure, value(host), profile);
            }

            Add(graded, host, Figures.ClockSkew, Skew(host, reference), profile);
        }

        return graded;
    }

    private static void Add(
        List<Graded> graded,
        HostMeasurement host,
        Figure figure,
        double? value,
        HardwareProfile profile
    )
    {
        if (profile.For(host.Roles, figure) is { } asked)
        {
            graded.Add(Grade.Of(figure, host.Host, value, asked, Asks(profile, host.Roles)));
        }
    }

    // The true time is unknown, so the reference is the median of all clocks, including this machine's.
    private static double Reference(IReadOnlyList<HostMeasurement> hosts)
    {
        var offsets = hosts.Select(host => host.ClockOffset).OfType<double>().Append(0).Order().ToList();
        double[] middle = [offsets[(offsets.Count - 1) / 2], offsets[offsets.Count / 2]];
        return middle.MinBy(Math.Abs);
    }

    private static double? Skew(HostMeasurement host, double reference) =>
        host.ClockOffset is { } offset
            ? Math.Max(0, Math.Round(Math.Abs(offset - reference) - (host.ClockUncertainty ?? 0), 1))
            : null;

    internal static string Asks(HardwareProfile profile, IReadOnlyList<string> roles) =>
        $"{profile.Name} asks of {string.Join(" and ", roles)}";
}
