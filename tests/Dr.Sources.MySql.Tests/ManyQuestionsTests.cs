using System.Globalization;
using Dr.Sources.MySql.Client;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>Queries that are sent as one batch, on both flavours.</summary>
public sealed class ManyQuestionsTests(SharedMariaDb mariaDb, SharedMySql mySql)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Name, Tier.Slow])]
    public async Task Each_query_gets_its_own_result_and_a_failed_query_is_identified(bool isMySql)
    {
        await using var session = await DumpFixture.OpenAsync(
            isMySql ? await mySql.GetAsync() : await mariaDb.GetAsync()
        );
        var questions = Enumerable.Range(0, 250).Select(number => $"SELECT {number} AS n, ';' AS `a;b`").ToList();

        var answers = await session.AnswersAsync(questions, index => $"ask {index}", Cancellation);
        questions[210] = "SHOW CREATE TABLE nowhere.nothing";
        var error = await Assert.ThrowsAsync<DatabaseException>(() =>
            session.AnswersAsync(questions, index => $"ask {index}", Cancellation)
        );

        Assert.Equal(
            Enumerable.Range(0, 250).Select(number => number.ToString(CultureInfo.InvariantCulture)),
            answers.Select(answer => Assert.Single(answer)["n"])
        );
        Assert.Contains("ask 210", error.Message, StringComparison.Ordinal);
        Assert.Equal("1", await session.ValueAsync("SELECT 1", "go on", Cancellation));
    }
}
