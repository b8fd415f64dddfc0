using System.Globalization;
using Dr.History.Changes;
using Dr.Modules.Browsing;
using Dr.Sources.Volumes.Engines.PostgreSql.Wal;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Tests.Logs;

/// <summary>Which transactions <c>history</c> lists, and which of them <c>--before-deletion</c> takes for the mistake.</summary>
public sealed class DeletionChoiceTests
{
    private const string Queue = "50:delete:200 40:delete:900 30:delete:300 20:delete:150 1:delete:400";

    private static readonly DateTimeOffset s_now = new(2027, 1, 4, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(3, "pvc/shop/db: DROP TABLE orders (about 3 rows)")]
    [InlineData(0, "pvc/shop/db: DROP TABLE orders")]
    public void A_dropped_table_whose_rows_were_not_counted_is_not_shown_as_empty(long rows, string expected) =>
        Assert.Equal(
            expected,
            DatabaseChanges.Describe([
                new HistoryChange("volumes", "shop/db", ChangeType.Deleted, s_now)
                {
                    Operation = LogEventKind.DropTable,
                    Table = "orders",
                    Rows = rows,
                },
            ])
        );

    /// <param name="events">Each as <c>MINUTES AGO:KIND:ROWS</c>, and optionally the rows that are left.</param>
    [Theory]
    [InlineData("10:dropTable:500", 10)]
    [InlineData("10:dropColumn:0", 10)]
    [InlineData("10:emptied:300", 10)]
    [InlineData("10:truncate:5 9.99:delete:200", 10)]
    [InlineData("1700:delete:4000 260:delete:4100 10:dropColumn:300", 10)]
    [InlineData($"{Queue} 10:dropTable:5", 10)]
    [InlineData($"{Queue} 10:emptied:900", null)]
    [InlineData(
        "30:dropTable:1 10:delete:400 9.999:delete:400 9.998:delete:400 9.997:delete:400 9.996:delete:400",
        null
    )]
    [InlineData(
        "50:dropTable:1 40:delete:99:900 30:delete:99:801 20:delete:99:702 10:delete:99:603 5:delete:99:504",
        null
    )]
    [InlineData("10:delete:4000", null)]
    [InlineData("10:update:4000", null)]
    [InlineData("70:dropTable:500", null)]
    [InlineData("260:delete:4000 10:dropColumn:300", null)]
    [InlineData("20:emptied:300 10:delete:4000", null)]
    [InlineData("20:delete:100 10:truncate:9000", null)]
    [InlineData("10:delete:200 9.99:truncate:5", null)]
    [InlineData($"{Queue} 10:delete:90000", null)]
    public void A_deletion_is_chosen_only_if_no_other_can_be_meant(string events, int? minutesAgo)
    {
        var choice = new DatabaseDeletions([new("shop/db", Ago(9999), s_now, Parse(events))], isCurrent: true, s_now);

        if (minutesAgo is { } minutes)
        {
            Assert.Equal(Ago(minutes), choice.Choose(null).Time);
        }
        else
        {
            var refusal = Assert.Throws<SeveralDeletionsException>(() => choice.Choose(null));
            Assert.All(refusal.Candidates, line => Assert.StartsWith("--at 2027-", line, StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(5, true, "a gap")]
    [InlineData(99, false, "do not reach the present")]
    public void A_log_that_is_not_whole_gives_no_choice(int gapMinutesAgo, bool isCurrent, string reason)
    {
        var choice = new DatabaseDeletions(
            [new("shop/db", Ago(gapMinutesAgo), s_now, Parse("10:dropTable:5"))],
            isCurrent,
            s_now
        );

        var refusal = Assert.Throws<SeveralDeletionsException>(() => choice.Choose(null));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void What_recurs_is_one_line_and_no_candidate()
    {
        var folded = DatabaseChanges.Fold(Parse($"{Queue} 10:delete:90000")).OrderBy(found => found.Time);

        Assert.Equal(
            ["pvc/db: DELETE FROM t (200 rows), and 4 times since", "pvc/db: DELETE FROM t (90000 rows)"],
            DatabaseChanges.EntriesOf("db", folded).Select(entry => DatabaseChanges.Describe(entry.Changes))
        );
        Assert.Null(new DatabaseDeletions([new("shop/db", Ago(99), s_now, Parse(Queue))], true, s_now).Newest);
    }

    [Theory]
    [InlineData(1000, 0, 1, 1000)]
    [InlineData(1900, 0, 1, 1000)]
    [InlineData(2100, 0, 1, null)]
    [InlineData(1000, 10, 1, null)]
    [InlineData(1000, 0, 11, null)]
    public void A_table_that_loses_half_its_rows_in_small_batches_is_listed_from_the_first(
        int rows,
        int refilled,
        int seconds,
        int? listed
    )
    {
        var database = new KnownDatabase { Name = "app" };
        var table = database.TableOf(1);
        table.Name = "t";
        table.Rows = rows;
        var series = new DeletionSeries();

        for (var batch = 0; batch < 100; batch++)
        {
            table.Rows += refilled - 10;
            series.Add(
                database,
                new(new(1, 1)) { Deleted = 10, Inserted = refilled },
                s_now.AddSeconds(batch * seconds)
            );
        }

        LogEvent[] expected = listed is { } count
            ? [new(s_now, LogEventKind.Delete, "app.t", count) { Transactions = 100 }]
            : [];
        Assert.Equal(expected, series.TakeEnded(s_now.AddHours(1)));
    }

    private static DateTimeOffset Ago(double minutes) => s_now.AddMinutes(-minutes);

    private static List<LogEvent> Parse(string events) =>
        [
            .. from words in events.Split(' ').Select(text => text.Split(':'))
            let time = Ago(double.Parse(words[0], CultureInfo.InvariantCulture))
            let kind = words[1] == "emptied"
                ? LogEventKind.Delete
                : Enum.Parse<LogEventKind>(words[1], ignoreCase: true)
            orderby time
            select new LogEvent(time, kind, "t", long.Parse(words[2], null))
            {
                RowsLeft =
                    words[1] == "emptied" ? 0
                    : words is [_, _, _, var left] ? long.Parse(left, null)
                    : null,
            },
        ];
}
