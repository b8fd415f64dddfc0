using System.Text;
using Dr.Sources.MySql.Format.Scripts;

namespace Dr.Sources.MySql.Tests.Format.Scripts;

public sealed class InsertRowsTests
{
    [Fact]
    public void Every_value_of_every_row_is_returned_in_order()
    {
        const string rows = "(1,-0.50,1E-07,NULL,''),\n(0,'it\\'s \\\\',0x00ff,'),\\n(','NULL')";

        Assert.Equal(
            [
                "Number 1",
                "Number -0.50",
                "Number 1E-07",
                "Null NULL",
                "Text |",
                "Number 0",
                "Text it\\'s \\\\",
                "Hexadecimal 00ff",
                "Text ),\\n(",
                "Text NULL|",
            ],
            Take(rows)
        );
    }

    [Theory]
    [InlineData("(_utf8mb4'{}')")]
    [InlineData("(JSON_SET('{}','$.a',1))")]
    [InlineData("(CURRENT_TIMESTAMP)")]
    [InlineData("('a''b')")]
    [InlineData("('a' 'b')")]
    [InlineData("('a")]
    [InlineData("('a\\")]
    [InlineData("(1")]
    [InlineData("(0xff")]
    [InlineData("()")]
    [InlineData("(")]
    [InlineData("")]
    public void A_value_that_is_not_a_plain_literal_is_rejected(string rows) => Assert.Equal(["refused"], Take(rows));

    [Theory]
    [InlineData("INSERT INTO `t` (`a`) VALUES\n", "(1)")]
    [InlineData("INSERT INTO `a)` (`b``)`,`) VALUES\n`) VALUES\n", "(1,2)")]
    [InlineData("", "INSERT INTO `t` VALUES (1)")]
    [InlineData("", "INSERT INTO `t` (`a`) VALUES (1)")]
    [InlineData("", "INSERT INTO `t")]
    [InlineData("", "")]
    public void The_rows_start_after_the_column_names(string head, string rest) =>
        Assert.Equal(head.Length, InsertRows.HeadSize(Encoding.UTF8.GetBytes(head + rest)));

    private static List<string> Take(string text)
    {
        var given = new List<string>();
        ReadOnlySpan<byte> rows = Encoding.UTF8.GetBytes(text);
        do
        {
            if (!InsertRows.TryTake(ref rows, out var kind, out var value, out var endsRow))
            {
                return [.. given, "refused"];
            }

            given.Add($"{kind} {Encoding.UTF8.GetString(value)}{(endsRow ? "|" : "")}");
        } while (!rows.IsEmpty);

        return given;
    }
}
