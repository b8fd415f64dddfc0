using Dr.Infrastructure.WebMarkup;

namespace Dr.Service.Tests.Pages;

public sealed class HtmlTests
{
    private const string Evil = """<script>alert('1')</script>" onclick="x""";

    [Fact]
    public void Interpolated_values_are_encoded_between_tags_and_within_quotes()
    {
        Html markup = $"""<p title="{Evil}">{Evil}</p>""";

        Assert.Equal(2, markup.ToString().Split("&lt;script&gt;").Length - 1);
        Assert.DoesNotContain("<script", markup.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("\" onclick", markup.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_interpolation_that_encoding_would_not_protect_is_refused()
    {
        Assert.Throws<InvalidOperationException>(() => (Html)$"<p class={Evil}>");
        Assert.Throws<InvalidOperationException>(() => (Html)$"<p {Evil}>");
        Assert.Throws<InvalidOperationException>(() => (Html)$"""<a href="{"javascript:alert(1)"}">""");
        Assert.Throws<InvalidOperationException>(() => (Html)$"""<p class="{(Html)$"<b>x</b>"}">""");
    }

    [Fact]
    public void Markup_stays_markup_inside_of_other_markup()
    {
        var rows = new[] { "a", "<b>" }.Select(text => (Html)$"<li>{text}</li>");

        Html list = $"""<ul>{rows}</ul><a href="{"/work"}">{7}</a>""";

        Assert.Equal("""<ul><li>a</li><li>&lt;b&gt;</li></ul><a href="/work">7</a>""", list.ToString());
    }
}
