using System.Text.RegularExpressions;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Proofs;

namespace Dr.Sources.Volumes.Engines;

/// <summary>What an engine has found in a restored database.</summary>
/// <param name="Reason">Names nothing in the database, because a proof is not encrypted. Empty if it passed.</param>
/// <param name="Detail">The engine's own words; empty if there are none.</param>
internal sealed partial record EngineVerdict(
    SourceProofState State,
    string Reason,
    string Detail = "",
    string Hint = ""
)
{
    private const int Killed = 137;
    private const int MaxDetail = 400;

    public long? Tables { get; init; }

    public string Detail { get; } = Detail.Length > MaxDetail ? $"{Detail[..MaxDetail]}…" : Detail;

    public static EngineVerdict Passed { get; } = new(SourceProofState.Compared, "");

    public static EngineVerdict NotChecked(string reason, string hint, string detail = "") =>
        new(SourceProofState.OnlyRead, reason, detail, hint);

    /// <summary>One problem that an engine has reported. It is damage, unless it is known to be caused by this machine.</summary>
    /// <param name="reason">For the case that it is damage.</param>
    /// <param name="context">Further output that may show the cause.</param>
    public static EngineVerdict Of(string reason, string problem, string context = "")
    {
        var lines = context.Split('\n').Prepend(problem).ToList();
        return Gap(
                Resources(),
                "this machine could not run its server",
                "check the memory, the free space and the permissions of this machine"
            )
            ?? Gap(
                Collations(),
                "this machine lacks one of its collations",
                "install that locale on this machine; a collation of an application's own cannot be checked"
            )
            ?? Gap(
                Extensions(),
                "this machine lacks one of its extensions, or its key",
                "install the extension for the server on this machine; encrypted data cannot be checked"
            )
            ?? Gap(
                Settings(),
                "it needs another server or other settings than Dr has here",
                "install exactly its version; docs/reference/databases.md lists the settings that cannot be checked"
            )
            ?? new(SourceProofState.Failed, reason, problem);

        EngineVerdict? Gap(Regex pattern, string why, string hint) =>
            lines.Find(pattern.IsMatch) is { } line ? NotChecked(why, hint, line.Trim()) : null;
    }

    /// <summary>For a program that has failed. Its first error is usually the cause.</summary>
    public static EngineVerdict Of(string reason, HostResult result)
    {
        var errors = result.Error.Split('\n').Where(line => ErrorLine().IsMatch(line)).ToList();
        return result.ExitCode is ConfinedLauncher.Failed or 126 or 127 or Killed
            ? NotChecked(
                "this machine could not run its server",
                "see \"What the check needs\" in docs/reference/databases.md",
                result.LastLine
            )
            : Of(reason, errors.FirstOrDefault(result.LastLine), string.Join('\n', errors));
    }

    /// <summary>Damage counts more than a gap.</summary>
    public static EngineVerdict Worst(IEnumerable<EngineVerdict> verdicts) =>
        verdicts.MaxBy(verdict => verdict.State) ?? Passed;

    [GeneratedRegex(@"\b(ERROR|FATAL|PANIC|DETAIL|[Ee]rror)[:\] ]|terminated by signal|got signal")]
    private static partial Regex ErrorLine();

    [GeneratedRegex(
        "No space left|[Dd]isk (is )?full|quota exceeded|[Oo]ut of memory|[Cc]annot allocate memory|Too many open files|Permission denied"
            + "|terminated by signal 9|lock timeout|temporarily unavailable|could not look up effective user|could not create shared memory"
    )]
    private static partial Regex Resources();

    [GeneratedRegex(
        "locale is incompatible|could not (create|open collator for) locale|ICU is not supported|no such collation|Unknown collation"
    )]
    private static partial Regex Collations();

    [GeneratedRegex(
        "could not (access file|load library|find function|open extension control)|extension \"amcheck\"|resource manager with ID|not supported by this build"
            + "|Unknown (storage engine|data type)|[Pp]lugin '[^']*' is not loaded|is encrypted|[Ee]ncryption (key|information|plugin)|keyring|master key"
            + "|(function .*|(type|relation|operator|text search [a-z]+) [^ ]+) does not exist|no such (function|module|tokenizer)|unknown function"
    )]
    private static partial Regex Extensions();

    [GeneratedRegex(
        "files are incompatible with server|innodb_page_size|uses page size|[Uu]pgrade (after a crash|is not supported|required)|Unsupported redo log format"
            + "|[Dd]owngrade|Cannot boot server version|malformed database schema .* syntax error|unsupported file format|directory \"/[^\"]*\" does not exist"
    )]
    private static partial Regex Settings();
}
