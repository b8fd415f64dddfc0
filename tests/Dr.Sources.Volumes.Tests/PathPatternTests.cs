using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Tests;

public sealed class PathPatternTests
{
    [Theory]
    [InlineData(" cache/ ", "cache", "a/cache", "a/cached")]
    [InlineData("./cache", "/cache", "cache", "a/cache")]
    [InlineData("a//*.tmp", "/a/*.tmp", "a/.x.tmp", "a/b/x.tmp")]
    public void A_slash_before_the_end_anchors_a_pattern(string text, string pattern, string matched, string other)
    {
        Assert.Equal(pattern, PathPattern.Parse(text));
        Assert.True(PathPattern.Matches(pattern, matched));
        Assert.False(PathPattern.Matches(pattern, other));
    }

    [Theory]
    [InlineData("/")]
    [InlineData(".")]
    [InlineData("/*")]
    [InlineData("a/../b")]
    [InlineData("**/a")]
    [InlineData("!a")]
    [InlineData("a[0-9]")]
    [InlineData("a\nb")]
    public void What_the_programs_would_read_differently_or_leaves_nothing_is_refused(string text) =>
        Assert.Throws<FormatException>(() => PathPattern.Parse(text));
}
