using System.Text.RegularExpressions;
using Dr.Findings;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Finds code that the server rejects for any account, so that it is reported before the rows are loaded. Pure.</summary>
internal static partial class CodeRules
{
    /// <param name="code">The schema's routine script.</param>
    public static IEnumerable<Finding> Evaluate(TargetState state, string schema, string code)
    {
        // Without SUPER, no function can be created at all, which is already reported.
        if (
            state.IsOn("log_bin") != true
            || state.IsOn("log_bin_trust_function_creators") != false
            || !state.Survey.Grants.HasGlobal("SUPER")
        )
        {
            yield break;
        }

        var functions = Undeclared().Matches(code).Select(match => match.Groups["name"].Value).ToList();
        if (functions.Count > 0)
        {
            yield return new Finding(
                Severity.Critical,
                Codes.Mysql.FunctionCreators,
                state.Endpoint,
                $"{schema} has functions that are declared neither DETERMINISTIC, NO SQL nor READS SQL DATA ({string.Join(", ", functions)}), "
                    + "and these cannot be created while the binary log is on",
                "SET GLOBAL log_bin_trust_function_creators = ON for the duration of the restore"
            );
        }
    }

    // SHOW CREATE FUNCTION prints each characteristic on its own line after the return type.
    [GeneratedRegex(
        @"^CREATE [^\n(]*?\bFUNCTION [`""](?<name>([^`""]|``)+)[`""](?>((?!\nCREATE ).)*?\) RETURNS [^\n]*\n)(?!    (NO SQL|READS SQL DATA|(MODIFIES SQL DATA\n    )?DETERMINISTIC)\n)",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.Multiline | RegexOptions.Singleline,
        10_000
    )]
    private static partial Regex Undeclared();
}
