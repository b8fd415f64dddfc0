using Dr.Infrastructure.Yaml;

namespace Dr.Application.Tests.Configuration;

public sealed class YamlEditorTests
{
    [Theory]
    [InlineData("a: 1  # why\nb: 2", "a", "a: X  # why\nb: 2")]
    [InlineData("a:\n- 1\n- 2\n# next\nb: 2", "a", "a: X\n# next\nb: 2")]
    [InlineData("a:\n  - 1  # one\n  - 2  # two\n", "a.1", "a:\n  - 1  # one\n  - X  # two\n")]
    [InlineData("a: {b: [1, 2], c: 3}", "a.b", "a: {b: X, c: 3}")]
    [InlineData("a: {c: 3}", "a.b", "a: {b: X, c: 3}")]
    [InlineData("a:\n  - c: 3 # why\nd: 4", "a.0.b", "a:\n  - c: 3 # why\n    b: X\nd: 4")]
    [InlineData("a:\nd: 4", "a.b.c", "a: {b: {c: X}}\nd: 4")]
    [InlineData("a: {}\nd: 4", "a.b", "a: {b: X}\nd: 4")]
    [InlineData("# größe 😀\r\na: 'x'\r\nb: \"y\"\r\n", "b", "# größe 😀\r\na: 'x'\r\nb: X\r\n")]
    [InlineData("a: &x [1]\nb: *x", "a", "a: &x X\nb: *x")]
    [InlineData("a: &x {c: 1}\nb: *x", "b.d", "a: &x {c: 1}\nb: {<<: *x , d: X}")]
    public void Only_the_value_changes(string text, string path, string expected)
    {
        var editor = new YamlEditor(text);
        editor.Set(path, "X");
        Assert.Equal(expected, editor.Text);
        Assert.True(editor.Has(path));
    }
}
