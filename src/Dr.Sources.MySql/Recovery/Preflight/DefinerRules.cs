using Dr.Findings;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Format;

namespace Dr.Sources.MySql.Recovery.Preflight;

/// <summary>Checks that the account may create objects with other definers, and that those definers exist. Pure.</summary>
internal static class DefinerRules
{
    private const string NameMissing = "ALLOW_NONEXISTENT_DEFINER";
    private static readonly Version s_setUser = new(10, 5, 2);
    private static readonly Version s_twoRights = new(8, 2);

    public static IEnumerable<Finding> Evaluate(TargetState state, MySqlSchemaFacts schema)
    {
        var others = schema.Definers.Where(definer => definer != state.Account).ToList();
        return others.Count == 0
            ? []
            :
            [
                .. Accounts(state, schema.Name, others),
                .. Naming(state, schema.Name, others),
                .. Reading(state, schema, others),
            ];
    }

    private static IEnumerable<Finding> Accounts(TargetState state, string schema, IReadOnlyList<string> others) =>
        state.Accounts is { } known
            ? others
                .Where(definer => !known.Contains(definer))
                .Select(missing => new Finding(
                    Severity.Warning,
                    Codes.Mysql.DefinerMissing,
                    missing,
                    $"views, routines, triggers or events of {schema} run as {missing}, and there is no such account: they fail when they are used",
                    "create the account with its original privileges; accounts are not part of a point"
                ))
            :
            [
                new Finding(
                    Severity.Notice,
                    Codes.Mysql.DefinersHidden,
                    state.Account,
                    $"may not list accounts; views, routines, triggers or events of {schema} run as {string.Join(", ", others)}, and fail when used if that account is missing",
                    "check for them as an administrator (SELECT User, Host FROM mysql.user), or GRANT SELECT (User, Host) ON mysql.user TO that account"
                ),
            ];

    public static IEnumerable<Finding> Naming(TargetState state, string schema, IReadOnlyList<string> others)
    {
        // Privileges from roles are not visible, and a provider's admin account often has all its privileges through a role.
        var severity = state.HasRoles ? Severity.Warning : Severity.Critical;
        var right = RightToName(state.Flavour);
        if (!Holds(state, right))
        {
            yield return new Finding(
                severity,
                Codes.Mysql.DefinerRight,
                state.Account,
                $"may not create objects with another definer, and {schema} has some ({string.Join(", ", others)})",
                $"GRANT {right} ON *.* TO that account for the duration of the restore"
            );
        }

        if (LacksRightForMissing(state, others))
        {
            // Usually all definers exist. If one does not, the run can be resumed after granting the privilege.
            yield return new Finding(
                state.Accounts is null ? Severity.Warning : severity,
                Codes.Mysql.DefinerRight,
                state.Account,
                $"may not create objects whose definer does not exist; {schema} has code defined by {string.Join(", ", others)}",
                $"if one of them is missing, create it, or GRANT {NameMissing} ON *.* TO the restoring account for the duration of the restore"
            );
        }

        if (LacksRightForSystem(state, others))
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.DefinerRight,
                state.Account,
                $"may not create objects whose definer has SYSTEM_USER, as root does; {schema} has code defined by {string.Join(", ", others)}",
                "if one of them has it, GRANT SYSTEM_USER ON *.* TO that account for the duration of the restore"
            );
        }
    }

    private static IEnumerable<Finding> Reading(
        TargetState state,
        MySqlSchemaFacts schema,
        IReadOnlyList<string> others
    )
    {
        var isOthers = schema.Routines.Any(routine => routine.Definer is { } definer && others.Contains(definer));
        if (isOthers && !state.Flavour.HasRoutineRight && !PrivilegeCheck.MayReadRoutines(state.Survey))
        {
            yield return new Finding(
                state.HasRoles ? Severity.Warning : Severity.Critical,
                Codes.Mysql.RoutinesHidden,
                state.Account,
                $"may not read routines with another definer, so those of {schema.Name} could be created but not verified",
                $"GRANT {PrivilegeCheck.RoutinesStatement(state.Flavour)} TO that account for the duration of the restore"
            );
        }
    }

    // In GRANT syntax.
    private static string RightToName(ServerFlavour flavour) =>
        flavour.IsMariaDb ? (flavour.Version >= s_setUser ? "SET USER" : "SUPER")
        : flavour.Version.Major < 8 ? "SUPER"
        : flavour.Version < s_twoRights ? "SET_USER_ID"
        : "SET_ANY_DEFINER";

    // Since MariaDB 11, SUPER no longer includes the separately named privileges.
    private static bool Holds(TargetState state, string right) =>
        state.Survey.Grants.HasGlobal(right)
        || (
            state.Flavour is not { IsMariaDb: true, Version.Major: >= 11 }
            && state.Survey.Grants.HasGlobal("SUPER", "SET_USER_ID")
        );

    // On servers without this privilege, an account that may name any definer may also name a missing one.
    private static bool LacksRightForMissing(TargetState state, IEnumerable<string> definers) =>
        !state.Flavour.IsMariaDb
        && state.Flavour.Version >= s_twoRights
        && !Holds(state, NameMissing)
        && definers.Any(definer => state.Accounts?.Contains(definer) != true);

    // Few accounts can see who has SYSTEM_USER, so assume that any existing definer may have it.
    private static bool LacksRightForSystem(TargetState state, IEnumerable<string> definers) =>
        state.Flavour.HasSystemAccounts
        && !state.Survey.Grants.HasGlobal("SYSTEM_USER")
        && definers.Any(definer => state.Accounts?.Contains(definer) ?? true);
}
