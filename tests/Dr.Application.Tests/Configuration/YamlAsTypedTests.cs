using Dr.Errors;
using Dr.Infrastructure.Yaml;

namespace Dr.Application.Tests.Configuration;

public sealed class YamlAsTypedTests
{
    [Theory]
    [InlineData("a: 1\n---\n")]
    [InlineData("---\n# nothing\n---\na: 1\n...\n")]
    [InlineData("x-one: &one 1\na: *one\n")]
    [InlineData("x-d: &d {a: 1}\n<<: *d\n")]
    [InlineData("x-d: &d {a: 2}\n<<: *d\na: 1\n")]
    [InlineData("x-d: &d {a: 2}\nx-e: &e {<<: *d, a: 1}\n<<: [*e, *d]\n")]
    public void Empty_documents_aliases_and_merge_keys_work(string text) =>
        Assert.Equal("1", Parse(text, root => root.RequiredText("a")));

    [Theory]
    [InlineData("a: 1\n---\nb: 2\n", "line 3: expected one document")]
    [InlineData("a: &a [*a]\n", "the alias *a")]
    [InlineData("? [b]\n: 1\n", "a key must be a single value")]
    [InlineData("<<: 1\n", "'<<' must name a mapping")]
    [InlineData("a: @daily\n", "Quote a value")]
    public void Errors_name_their_cause(string text, string cause) => AssertRefused(text, cause);

    [Fact]
    public void Files_past_a_limit_are_refused()
    {
        var levels = Enumerable
            .Range(1, 11)
            .Select(n => $"a{n}: &a{n} [{string.Join(", ", Enumerable.Repeat($"*a{n - 1}", 9))}]\n");
        var chain = Enumerable.Range(1, 70).Select(n => $"a{n}: &a{n} {{<<: *a{n - 1}}}\n");

        AssertRefused($"a0: &a0 [x]\n{string.Concat(levels)}", "200000 keys and values");
        AssertRefused($"a0: &a0 {{x: 1}}\n{string.Concat(chain)}", "64 levels");
        AssertRefused($"a: {new string('[', 100_000)}", "64 levels");
        var endless = Assert.Throws<ConfigurationException>(() => YamlFile.Read("/dev/zero", "docs/a.md", root => 0));
        Assert.Contains("4 MiB", Assert.Single(endless.Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("True", true)]
    [InlineData("yes", true)]
    [InlineData("FALSE", false)]
    [InlineData("off", false)]
    public void Booleans(string text, bool value) => Assert.Equal(value, YamlValues.Boolean(text));

    [Theory]
    [InlineData("1h30m", 5400)]
    [InlineData("1d 12h", 129_600)]
    [InlineData("1m500ms", 60.5)]
    [InlineData("30 s", 30)]
    public void Durations(string text, double seconds) => Assert.Equal(seconds, YamlValues.Duration(text).TotalSeconds);

    [Theory]
    [InlineData("8Gi", 8L << 30)]
    [InlineData("1.5GiB", 3L << 29)]
    [InlineData("512 B", 512)]
    [InlineData("9223372036854775807", long.MaxValue)]
    public void Sizes(string text, long bytes) => Assert.Equal(bytes, YamlValues.Bytes(text));

    [Theory]
    [InlineData("8G")]
    [InlineData("8GB")]
    [InlineData("1.5")]
    [InlineData("-1Gi")]
    [InlineData("99999999999TiB")]
    public void Ambiguous_and_impossible_sizes_are_refused(string text) =>
        Assert.Throws<FormatException>(() => YamlValues.Bytes(text));

    [Theory]
    [InlineData("a: http://a:1, http://b:2")]
    [InlineData("a: ['http://a:1,http://b:2']")]
    [InlineData("a: [http://a:1, http://b:2]")]
    public void Endpoints_may_be_separated_by_commas(string text) =>
        Assert.Equal([new Uri("http://a:1"), new Uri("http://b:2")], Parse(text, root => root.Endpoints("a")));

    private static T Parse<T>(string text, Func<YamlSection, T> read) =>
        YamlFile.Parse(text, "dr.yaml", "docs/a.md", read);

    private static void AssertRefused(string text, string cause)
    {
        var error = Assert.Throws<ConfigurationException>(() => Parse(text, root => root.OptionalText("a")));
        Assert.Contains(cause, Assert.Single(error.Problems), StringComparison.Ordinal);
    }
}
