using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Datasets;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary><c>kill -9</c> of either program in every step, with a database: no partial point and no duplicate row.</summary>
[Collection(Lanes.Databases)]
public sealed class KilledDatabaseTests(SharedMariaDb mariaDb, SharedMySql mySql, EdgeCasePoint point)
    : IClassFixture<EdgeCasePoint>
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory, Slow]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backup_killed_in_any_step_leaves_a_complete_point_or_none_and_no_lock(bool isMySql)
    {
        var source = await ServerAsync(isMySql);
        await using var stage = await CattleAsync(source);
        var steps = (await stage.Stage.BackUpAsync(Cancellation))
            .AssertExitCode(0)
            .Progress.Select(Step)
            .Distinct()
            .ToList();
        foreach (var known in new[] { "mysql/snapshot", "seal", "read-back", "commit" })
        {
            Assert.Contains($"begin {known}", steps);
            Assert.Contains($"end {known}", steps);
        }

        // why: a step ends as the next one begins
        string[] kills = [.. steps.Where(step => step.StartsWith("begin ", StringComparison.Ordinal)), "end commit"];
        foreach (var step in kills)
        {
            using (var backup = RunningProgram.Start(stage.Stage.Service("backup", Stage.Cluster)))
            {
                Assert.True(
                    await backup.ReachesAsync(line => Step(line) == step, Cancellation),
                    $"it never said '{step}'"
                );
                Assert.Equal(137, (await backup.KillAsync(Cancellation)).ExitCode);
            }

            await source.ExecuteAsync(
                "UPDATE agent SET description = CONCAT('changed ', NOW(6)); CREATE TABLE probe (id INT); DROP TABLE probe",
                stage.Schema,
                Cancellation
            );
        }

        var left = await StoreProof.HoldsOnlyWholePointsAsync(stage.Stage, Cancellation);
        await StoreProof.NextBackupIsUndisturbedAsync(stage.Stage, left, Cancellation);
    }

    [Theory, Slow]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_killed_at_every_step_is_finished_by_resume_with_every_row_once(bool isMySql)
    {
        var source = await ServerAsync(isMySql);
        var (captured, fingerprint) = await point.GetAsync(source);
        await using var stage = captured.Copy();
        var restored = source.UnusedSchema();
        stage.Aim(source, restored);

        (await KilledRun.OfAsync(stage.Stage, () => Task.CompletedTask, Cancellation)).AssertExitCode(0);

        await IsWholeAsync(stage, restored, fingerprint);
    }

    [Theory, Slow]
    [InlineData(false, 0.7)]
    [InlineData(true, 0.5, Traits = [Tier.Name, Tier.Slow])]
    public async Task A_restore_killed_while_loading_rows_is_finished_by_resume_with_every_row_once(
        bool isMySql,
        double share
    )
    {
        var source = await ServerAsync(isMySql);
        var (captured, fingerprint) = await point.GetAsync(source);
        await using var stage = captured.Copy();
        var restored = source.UnusedSchema();

        (await KilledRun.OfRowsAsync(stage, source, restored, (long)(share * (5 << 20)), Cancellation)).AssertExitCode(
            0
        );

        await IsWholeAsync(stage, restored, fingerprint);
    }

    private async Task<SqlServer> ServerAsync(bool isMySql) =>
        isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync();

    // why: artifacts are sealed in parallel, so the order of the operations is fixed but the order of the artifacts is not
    private static string Step(ProgressLine line) =>
        $"{line.Word} {(line.Step.StartsWith("mysql/", StringComparison.Ordinal) ? line.Step : line.Step.Split('/')[0])}";

    private static async Task IsWholeAsync(DatabaseStage stage, string restored, IReadOnlyList<string> fingerprint)
    {
        SchemaFingerprint.Same(fingerprint, await SchemaFingerprint.OfAsync(stage.Source, restored, Cancellation));
        await stage.Source.ExecuteAsync($"DROP DATABASE {restored}", null, Cancellation);
    }

    private static async Task<DatabaseStage> CattleAsync(SqlServer source)
    {
        var schema = await source.CreateSchemaAsync("CHARACTER SET utf8mb3", Cancellation);
        await Dataset.FilledCattle.LoadAsync(source, schema, Cancellation);
        return DatabaseStage.Create(source, schema);
    }
}
