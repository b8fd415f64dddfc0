using Dr.Sources.MySql.Format;

namespace Dr.Sources.MySql.Tests.Format;

public sealed class TableDigestTests
{
    [Fact]
    public void The_order_of_rows_does_not_matter() =>
        Assert.Equal(Digest(Row("1", "a"), Row("2", "b")), Digest(Row("2", "b"), Row("1", "a")));

    [Fact]
    public void Parts_add_up_to_the_whole() =>
        Assert.Equal(
            Digest(Row("1", "a"), Row("2", "b"), Row("3", null)),
            TableDigest.Total([Digest(Row("3", null)), Digest(Row("1", "a"), Row("2", "b"))])
        );

    [Fact]
    public void Rows_that_differ_in_any_way_have_different_digests()
    {
        var digests = new[]
        {
            Digest(),
            Digest(Row("1", "a")),
            Digest(Row("1", null)),
            Digest(Row("1", "")),
            Digest(Row("1a", "")),
            Digest(Row("", "1a")),
            Digest(Row("1")),
            Digest(Row("1", "a"), Row("1", "a")),
            Digest(Row("a", "1")),
        };

        Assert.Equal(digests.Length, digests.Distinct().Count());
    }

    [Fact]
    public void The_digest_of_a_number_ignores_its_notation_but_keeps_the_sign_of_zero()
    {
        Assert.Equal(Digest(Real(double.Parse("1e2"))), Digest(Real(double.Parse("100.0"))));
        Assert.NotEqual(Digest(Real(0.0)), Digest(Real(-0.0)));
    }

    [Fact]
    public void A_digest_round_trips_through_its_text_form()
    {
        var digest = Digest(Row("1", "a"), Row("2", "b"));

        Assert.True(TableDigest.TryParse(digest.ToString(), out var parsed));
        Assert.Equal(digest, parsed);
        Assert.StartsWith("2:", digest.ToString(), StringComparison.Ordinal);
        Assert.Equal("0:00000000000000000000000000000000", TableDigest.Empty.ToString());
    }

    /// <summary>The format page defines the digest, and this value pins it: points made by earlier releases are compared with it.</summary>
    [Fact]
    public void The_digest_of_a_known_row_never_changes() =>
        Assert.Equal(KnownDigest, Digest(Row("1", null, "é"), Real(1.5)).ToString());

    [Theory]
    [InlineData("")]
    [InlineData("1")]
    [InlineData("-1:00000000000000000000000000000000")]
    [InlineData("1:0000000000000000000000000000000")]
    [InlineData("1:0000000000000000000000000000000x")]
    [InlineData("1:00000000000000000000000000000000:")]
    public void An_invalid_digest_does_not_parse(string text) => Assert.False(TableDigest.TryParse(text, out _));

    [Fact]
    public void A_row_returns_its_values_after_it_has_grown_and_been_cleared()
    {
        var row = new RowBuffer();
        for (var round = 0; round < 2; round++)
        {
            row.Clear();
            for (var column = 0; column < 40; column++)
            {
                row.Add(new byte[column * 1000]);
            }

            row.AddNull();
            Assert.Equal(41, row.Count);
            Assert.Equal(39_000, row[39].Length);
            Assert.False(row.IsNull(0));
            Assert.True(row.IsNull(40));
            Assert.True(row[40].IsEmpty);
        }
    }

    private const string KnownDigest = "2:792962261afa03436a2b1d9cd5ee386d";

    private static TableDigest Digest(params RowBuffer[] rows)
    {
        var digester = new RowDigester();
        foreach (var row in rows)
        {
            digester.Add(row);
        }

        return digester.SoFar;
    }

    private static RowBuffer Row(params string?[] values)
    {
        var row = new RowBuffer();
        foreach (var value in values)
        {
            if (value is null)
            {
                row.AddNull();
            }
            else
            {
                row.Add(System.Text.Encoding.UTF8.GetBytes(value));
            }
        }

        return row;
    }

    private static RowBuffer Real(double value)
    {
        var row = new RowBuffer();
        row.Add(value);
        return row;
    }
}
