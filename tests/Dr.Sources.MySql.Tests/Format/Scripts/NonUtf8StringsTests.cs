using System.Text;
using Dr.Sources.MySql.Format.Scripts;

namespace Dr.Sources.MySql.Tests.Format.Scripts;

public sealed class NonUtf8StringsTests
{
    [Theory]
    [InlineData("INSERT INTO t VALUES ('é')", "INSERT INTO t VALUES ('Ã©')")]
    [InlineData("VALUES (_binary 'ÿ\\0\\'\\n\\\\a''b',1)", "VALUES (_binary x'FF00270A5C612762',1)")]
    [InlineData("VALUES (1,'ÿ','fine')", "VALUES (1,_latin1 x'FF','fine')")]
    [InlineData("VALUES (\"ÿ\"\"\")", "VALUES (_latin1 x'FF22')")]
    [InlineData("SELECT `a'b`, 'ÿ'", "SELECT `a'b`, _latin1 x'FF'")]
    public void Strings_that_are_not_valid_text_become_hexadecimal(string statement, string expected)
    {
        // why: latin1 maps each character of these strings to one byte, so they can express any bytes; valid strings are kept
        var bytes = statement.Contains('é', StringComparison.Ordinal)
            ? Encoding.UTF8.GetBytes(statement)
            : Encoding.Latin1.GetBytes(statement);

        var rewritten = NonUtf8Strings.Rewrite(bytes, SqlQuoting.Default, "latin1", hasHalfLetters: false);

        Assert.Equal(expected, Encoding.Latin1.GetString(rewritten.Span));
    }

    [Theory]
    [InlineData("utf8mb4")]
    [InlineData("binary")]
    public void Invalid_text_in_a_text_script_gets_no_character_set_introducer(string characterSet) =>
        Assert.Equal("VALUES (x'FF')", Rewrite("VALUES ('ÿ')", SqlQuoting.Default, characterSet));

    // U+D83D, U+DE00 and an A, as they appear in a dump of a ucs2 column; then the same with one byte missing.
    [Theory]
    [InlineData("utf8mb4", "\u00ED\u00A0\u00BD\u00ED\u00B8\u0080A", "_utf8mb4 x'EDA0BDEDB88041'")]
    [InlineData("utf8mb4", "\u00ED\u00A0A", "x'EDA041'")]
    [InlineData("binary", "\u00ED\u00A0\u00BD", "x'EDA0BD'")]
    public void A_UCS_2_surrogate_is_treated_as_text(string characterSet, string letters, string expected) =>
        Assert.Equal(
            $"VALUES ({expected})",
            Rewrite($"VALUES ('{letters}')", SqlQuoting.Default, characterSet, hasHalfLetters: true)
        );

    [Fact]
    public void Surrogate_bytes_are_not_text_if_no_column_can_hold_surrogates() =>
        Assert.Equal(
            "VALUES (x'EDA0BD')",
            Rewrite("VALUES ('\u00ED\u00A0\u00BD')", SqlQuoting.Default, "utf8mb4", hasHalfLetters: false)
        );

    [Fact]
    public void Without_backslash_escapes_a_backslash_is_an_ordinary_character() =>
        Assert.Equal(
            "VALUES (_binary x'FF5C6E')",
            Rewrite("VALUES (_binary 'ÿ\\n')", SqlQuoting.Of("NO_BACKSLASH_ESCAPES"), "utf8mb4")
        );

    private static string Rewrite(
        string statement,
        SqlQuoting quoting,
        string characterSet,
        bool hasHalfLetters = false
    ) =>
        Encoding.Latin1.GetString(
            NonUtf8Strings.Rewrite(Encoding.Latin1.GetBytes(statement), quoting, characterSet, hasHalfLetters).Span
        );
}
