using Dr.Errors;
using Dr.Findings;
using Dr.Recovery;

namespace Dr.Modules.Measurements;

/// <summary>Applies the findings that the user has accepted. Pure.</summary>
/// <remarks>
/// Only machine and network findings can be accepted, not those that would make a restore fail or do harm. Only the user knows whether
/// a rehearsal is isolated although it uses the real addresses.
/// </remarks>
public static class Acceptance
{
    /// <summary>The subject of a finding about a rehearsal as a whole.</summary>
    public const string WholeRehearsal = "rehearsal";

    /// <summary>Separates the two hosts in the subject of a finding about a link.</summary>
    public const string Link = " → ";

    private static readonly string[] s_more =
    [
        Codes.Rehearsal.SourceReachable,
        Codes.Rehearsal.TargetIsSource,
        Codes.Rehearsal.NotIsolated,
        Codes.Network.PortBlocked,
        Codes.Network.PortClosed,
        Codes.Network.PortTaken,
        Codes.Network.NoWay,
        Codes.Network.Stranger,
        Codes.Certificate.Expired,
        Codes.Certificate.TooEarly,
        Codes.Certificate.OtherName,
    ];

    /// <summary>Codes that may be accepted.</summary>
    public static IReadOnlyList<string> Acceptable { get; } = [.. Figures.All.Select(figure => figure.Code), .. s_more];

    /// <summary>Whether accepting the code in error lets a rehearsal change production.</summary>
    public static bool ProtectsProduction(string code) =>
        code is Codes.Rehearsal.SourceReachable or Codes.Rehearsal.TargetIsSource or Codes.Rehearsal.NotIsolated;

    /// <summary>Downgrades accepted findings to warnings, and marks them as accepted.</summary>
    /// <param name="accepted"><c>CODE</c>, or <c>CODE@HOST</c> for one host and its links in both directions.</param>
    public static IReadOnlyList<Finding> Apply(IReadOnlyList<Finding> findings, IReadOnlyList<string> accepted) =>
        [
            .. findings.Select(finding =>
                finding.Severity == Severity.Critical
                && NamesOf(finding).Any(accepted.Contains)
                && Acceptable.Contains(finding.Code)
                    ? finding with
                    {
                        Severity = Severity.Warning,
                        Message = $"{finding.Message} (accepted)",
                    }
                    : finding
            ),
        ];

    /// <summary>Refuses an entry whose host is unknown, because it would accept nothing.</summary>
    /// <exception cref="DrException">There is such an entry (<see cref="ErrorCode.Usage"/>).</exception>
    public static void RequireKnownHosts(IReadOnlyList<string> accepted, IReadOnlyList<HostEntry> hosts)
    {
        if (accepted.FirstOrDefault(entry => !IsKnown(entry, hosts)) is { } unknown)
        {
            var code = unknown.Split('@')[0];
            throw new DrException(
                ErrorCode.Usage,
                $"--accept {unknown} names no host of the inventory; valid hosts: {string.Join(", ", hosts.Select(host => host.Name).DefaultIfEmpty("none"))}",
                $"correct the name, or write `--accept {code}` for all hosts"
            );
        }
    }

    private static bool IsKnown(string entry, IReadOnlyList<HostEntry> hosts) =>
        entry.Split('@', 2) switch
        {
            // The subject is the address of a server, which may be known only from a kubeconfig.
            [Codes.Rehearsal.TargetIsSource, var server] when server.Contains(':', StringComparison.Ordinal) => true,
            [Codes.Rehearsal.SourceReachable or Codes.Rehearsal.NotIsolated, WholeRehearsal] => true,
            // `replace` reports a blocked peer by its address.
            [Codes.Network.PortBlocked, var address] when hosts.Any(host => host.Address == address) => true,
            [_, var subject] => subject.Split(Link).All(name => hosts.Any(host => host.Name == name)),
            _ => true,
        };

    private static IEnumerable<string> NamesOf(Finding finding) =>
        finding
            .Subject.Split(Link)
            .Append(finding.Subject)
            .Select(subject => $"{finding.Code}@{subject}")
            .Append(finding.Code);
}
