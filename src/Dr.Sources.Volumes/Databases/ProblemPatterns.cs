using System.Text.RegularExpressions;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Proofs;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The messages of one engine that are caused by what this machine lacks. Every other problem is damage. Pure.</summary>
/// <param name="Settings">For files that need another version of the server, or other settings.</param>
internal sealed partial record ProblemPatterns(Regex Collations, Regex Extensions, Regex Settings)
{
    private const int Killed = 137;

    // The program needs a newer CPU.
    private const int IllegalInstruction = 132;

    /// <summary>Replaces the hints to install something, if that cannot help; otherwise null.</summary>
    public string? Hint { get; init; }

    public static EngineVerdict MissingExtension(string detail) =>
        EngineVerdict.NotChecked(
            "this machine lacks one of its extensions",
            "add it to the database's image, or install the server with it on this machine",
            detail
        );

    public static bool CouldNotRun(HostResult result) =>
        result.ExitCode is ConfinedLauncher.Failed or 126 or 127 or Killed or IllegalInstruction;

    /// <summary>For one problem that an engine has reported.</summary>
    /// <param name="reason">For the case that it is damage.</param>
    /// <param name="context">Further output that may show the cause.</param>
    public EngineVerdict Evaluate(string reason, string problem, string context = "")
    {
        var lines = context.Split('\n').Prepend(problem).ToList();
        return Gap(
                Resources().IsMatch,
                "this machine could not run its server",
                "check the memory, the free space and the permissions of this machine"
            )
            ?? Gap(
                line => line.Contains("could not look up effective user", StringComparison.Ordinal),
                "its server needs a name for Dr's user",
                "run Dr as a user that is in /etc/passwd"
            )
            ?? Gap(
                Collations.IsMatch,
                "this machine lacks one of its collations",
                Hint ?? "add that locale to the database's image, or install it and the server on this machine"
            )
            ?? Gap(
                line => Extensions.IsMatch(line) || Encryption().IsMatch(line),
                "this machine lacks one of its extensions, or its key",
                Hint
                    ?? "add the extension to the database's image, or install the server with it on this machine; encrypted data cannot be checked"
            )
            ?? Gap(
                Settings.IsMatch,
                "it needs another server or other settings than Dr has here",
                Hint
                    ?? "install its exact version and its time zone on this machine; docs/reference/databases.md lists the settings that cannot be checked"
            )
            ?? new(SourceProofState.Failed, reason, problem);

        EngineVerdict? Gap(Predicate<string> isCause, string why, string hint) =>
            lines.Find(isCause) is { } line ? EngineVerdict.NotChecked(why, hint, line.Trim()) : null;
    }

    /// <summary>For a program that has failed. Its first error is usually the cause.</summary>
    public EngineVerdict Evaluate(string reason, HostResult result)
    {
        if (CouldNotRun(result))
        {
            return EngineVerdict.NotRun(result.LastLine);
        }

        var errors = result.Error.Split('\n').Where(line => ErrorLine().IsMatch(line)).ToList();
        return Evaluate(reason, errors.FirstOrDefault(result.LastLine), string.Join('\n', errors));
    }

    /// <summary>For a kind of problem that an engine does not have.</summary>
    [GeneratedRegex("(?!)")]
    public static partial Regex Never();

    [GeneratedRegex(@"\b(ERROR|FATAL|PANIC|DETAIL|[Ee]rror)[:\] ]|terminated by signal|got signal")]
    private static partial Regex ErrorLine();

    [GeneratedRegex(
        "No space left|[Dd]isk (is )?full|quota exceeded|[Oo]ut of memory|[Cc]annot allocate memory|Too many open files|Permission denied"
            + "|terminated by signal [49]:|got signal 4 |Function not implemented|temporarily unavailable|could not create shared memory"
    )]
    private static partial Regex Resources();

    [GeneratedRegex(
        "is encrypted|[Ee]ncryption (key|information|plugin)|from keyring|[Kk]eyring (plugin|component|is loaded)|master key"
    )]
    private static partial Regex Encryption();
}
