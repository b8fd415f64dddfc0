using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class FieldPathTests
{
    [Theory]
    [InlineData("")]
    [InlineData("spec..a")]
    [InlineData("spec.")]
    [InlineData(".spec")]
    [InlineData("spec.ports[*]")]
    [InlineData("spec.ports[0]")]
    [InlineData("spec[\"a]")]
    [InlineData("spec[\"\"]")]
    [InlineData("spec.[*].a")]
    public void An_invalid_path_is_rejected(string text) => Assert.Throws<FormatException>(() => FieldPath.Parse(text));

    [Theory]
    [InlineData("*", "", true)]
    [InlineData("a*", "abc", true)]
    [InlineData("*c", "abc", true)]
    [InlineData("a*c", "ac", true)]
    [InlineData("a*b*c", "aXbYc", true)]
    [InlineData("a*b*c", "aXc", false)]
    [InlineData("aa*aa", "aaa", false)]
    [InlineData("*ab*ab*", "ab", false)]
    [InlineData("a", "ab", false)]
    [InlineData("a.c", "abc", false)]
    public void A_star_matches_anything(string glob, string name, bool matches) =>
        Assert.Equal(matches, new Glob(glob).Matches(name));
}
