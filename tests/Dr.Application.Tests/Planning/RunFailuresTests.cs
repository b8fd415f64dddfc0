using Dr.Errors;
using Dr.Findings;
using Dr.Recovery;
using Dr.Recovery.Running;
using Dr.Runs;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.MySql.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class RunFailuresTests
{
    private static readonly RestoreStep s_schema = Step(MySqlSteps.Schema);
    private static readonly RestorePlan s_plan = Plans.Of() with
    {
        Steps = [Step(EtcdSteps.Preflight), Step(EtcdSteps.Fence), Step(EtcdSteps.Verify), s_schema],
    };

    [Theory]
    [InlineData(MySqlSteps.Schema, ErrorCode.LeaseHeld)]
    [InlineData(EtcdSteps.Fence, ErrorCode.Failed)]
    public void A_locked_schema_is_the_only_reported_error_unless_the_run_has_changed_another_part(
        string started,
        ErrorCode expected
    )
    {
        var held = new LeaseHeldException("cattle is taken", "ask who has it");

        var error = ErrorOf(held, new JournalEntry(Plans.Now, started, RunEventKind.Started, "", 0));

        Assert.Equal(expected, error.Code);
        Assert.Equal(expected == ErrorCode.Failed, error.Hint.Contains("dr-restore resume", StringComparison.Ordinal));
        // why: this run does not own the schema, so it must not advise dropping it
        Assert.DoesNotContain(s_schema.Undo, error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void Damage_is_reported_and_decides_the_exit_code_whatever_else_has_failed()
    {
        var damage = new Finding(Severity.Critical, "damage", "etcd", "etcd is damaged", "restore another");

        var error = ErrorOf(
            new DrException(ErrorCode.Failed, "disk full", "free space"),
            Ended(EtcdSteps.Preflight, new Finding(Severity.Warning, "slow", "host-1", "slow disk")),
            Ended(EtcdSteps.Verify, damage with { IsDamage = true })
        );

        Assert.Equal(ErrorCode.Damaged, error.Code);
        Assert.EndsWith(
            "disk full (step mysql/schema)\netcd is damaged; hint: restore another",
            error.Message,
            StringComparison.Ordinal
        );
    }

    private static RestoreStep Step(string action) => new(action, "", action, ["before"], $"undo {action}");

    private static JournalEntry Ended(string step, Finding finding) =>
        new(Plans.Now, step, RunEventKind.Ended, "", 1, StepOutcome.Of("", finding));

    /// <summary>The error reported when the schema could not be created.</summary>
    private static DrException ErrorOf(DrException why, params IReadOnlyList<JournalEntry> earlier)
    {
        var failures = new RunFailures(s_plan);
        failures.Add(s_schema, why, isCancelled: false);
        return Assert.IsAssignableFrom<DrException>(failures.ToError(new RunState(s_plan, earlier, _ => false)));
    }
}
