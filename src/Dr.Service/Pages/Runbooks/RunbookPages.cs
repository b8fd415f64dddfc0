using Dr.Application.Runbooks;
using Dr.Infrastructure.WebMarkup;
using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Extensions.Tables;
using Markdig.Parsers.Inlines;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Dr.Service.Pages.Runbooks;

/// <summary>The runbooks embedded at build time, available without the source tree or internet access.</summary>
internal static class RunbookPages
{
    /// <summary>The address of the index of finding codes.</summary>
    public const string Findings = "/findings";

    private const string Prefix = "runbooks/";

    private static readonly MarkdownPipeline s_pipeline = CreatePipeline();
    private static readonly HashSet<string> s_names =
    [
        .. typeof(RunbookPages)
            .Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(name => name[Prefix.Length..]),
    ];

    /// <param name="code">A finding code.</param>
    public static string Address(string code) =>
        RunbookPage.Of(code) is var page && s_names.Contains(page.Split('#')[0])
            ? $"/runbooks/{page}"
            : $"/runbooks/{RunbookPage.Tree}";

    /// <param name="name">The file name, for example <c>store-lost.md</c>.</param>
    /// <returns>Null if there is no such page.</returns>
    public static Html? Find(string name) => Assets.Read(Prefix + name) is { } text ? Render(text) : null;

    /// <summary>Raw HTML is escaped, and every link stays below <c>/runbooks/</c> or leads to the finding codes.</summary>
    public static Html Render(string markdown)
    {
        var document = Markdown.Parse(markdown, s_pipeline);
        document.Descendants<LinkInline>().ToList().ForEach(Rewrite);
        // why: a table cell writes | as \|, and Markdig keeps the backslash in code, which would break a copied command
        foreach (var code in document.Descendants<Table>().SelectMany(table => table.Descendants<CodeInline>()))
        {
            code.Content = code.Content.Replace(@"\|", "|");
        }

        // why: keyboard users must be able to focus what scrolls. Text cannot match, because its < is escaped
        var markup = document
            .ToHtml(s_pipeline)
            .Replace("<pre>", """<pre tabindex="0">""")
            .Replace("<table>", """<div class="wide" tabindex="0" role="region" aria-label="Table"><table>""")
            .Replace("</table>", "</table></div>")
            .Replace("<th>", """<th scope="col">""");
        return $"""<article class="text">{Html.Trusted(markup)}</article>""";
    }

    private static MarkdownPipeline CreatePipeline()
    {
        var builder = new MarkdownPipelineBuilder()
            .DisableHtml()
            .UsePipeTables()
            .UseAutoIdentifiers(AutoIdentifierOptions.GitHub);
        builder.InlineParsers.TryRemove<AutolinkInlineParser>();
        return builder.Build();
    }

    private static void Rewrite(LinkInline link)
    {
        var target = link.Url ?? "";
        if (!target.Contains('/', StringComparison.Ordinal))
        {
            link.Url = target.StartsWith('#') ? target : $"/runbooks/{target}";
            return;
        }

        var path = target.TrimStart('.', '/');
        if (path.StartsWith(Prefix, StringComparison.Ordinal))
        {
            link.Url = $"/{path}";
            return;
        }

        if (path.Split('#')[0] == FindingIndex.Page)
        {
            link.Url = Findings + path[FindingIndex.Page.Length..];
            return;
        }

        // No other page is served, so a link to one shows its path in the source tree.
        link.AppendChild(new LiteralInline(" ("));
        link.AppendChild(new CodeInline(path));
        link.AppendChild(new LiteralInline(")"));
        link.MoveChildrenAfter(link);
        link.Remove();
    }
}
