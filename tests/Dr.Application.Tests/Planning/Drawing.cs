using System.Net;
using System.Text.Json;
using Dr.Json;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Planning;

/// <summary>A diagram as users see it, rendered by Mermaid in a real browser.</summary>
/// <param name="Boxes">The text of each box, by its name.</param>
/// <param name="Arrows">From one name to another.</param>
internal sealed record Drawing(IReadOnlyDictionary<string, string> Boxes, IReadOnlyList<Arrow> Arrows)
{
    /// <summary>Fails with Mermaid's error message if it cannot parse one of them.</summary>
    public static async Task<IReadOnlyList<Drawing>> OfAsync(
        IEnumerable<string> diagrams,
        CancellationToken cancellationToken
    )
    {
        using var folder = TestFolder.Create("drawing");
        var page = folder.File("page.html");
        await File.WriteAllTextAsync(page, Page(diagrams), cancellationToken);
        string[] arguments =
        [
            "--headless",
            // why: tests run as root in containers, where Chromium's own sandbox does not work
            "--no-sandbox",
            "--disable-background-networking",
            $"--user-data-dir={folder.File("profile")}",
            // why: otherwise the page is printed before rendering ends. Idle time is skipped
            "--virtual-time-budget=600000",
            "--dump-dom",
            new Uri(page).AbsoluteUri,
        ];
        var shown = await StockTools.RunAsync(StockTools.Chromium, arguments, cancellationToken: cancellationToken);
        var answer = WebUtility.HtmlDecode(shown.Succeeded().Output.Split("<body>")[^1].Split("</body>")[0]);
        return answer.StartsWith('[')
            ? JsonSerializer.Deserialize<IReadOnlyList<Drawing>>(answer, DrJson.Line)!
            : throw new InvalidOperationException($"Mermaid has drawn nothing: {answer}");
    }

    private static string Page(IEnumerable<string> diagrams) =>
        $$"""
            <!doctype html>
            <meta charset="utf-8">
            <script src="{{new Uri(
                TestCache.Require("mermaid/mermaid.min.js", "eng/mermaid.sh")
            ).AbsoluteUri}}"></script>
            <body>
            <script>
              async function draw(diagram) {
                document.body.innerHTML = (await mermaid.render("chart", diagram)).svg;
                const all = what => [...document.querySelectorAll(what)];
                const textOf = box => box.querySelector("foreignObject div").innerText;
                return {
                  boxes: Object.fromEntries(all(".node").map(box => [box.id.split("-")[2], textOf(box)])),
                  arrows: all(".flowchart-link").map(arrow => arrow.id.split("_")).map(([, from, to]) => ({ from, to })),
                };
              }

              async function drawAll(diagrams) {
                const drawings = [];
                for (const diagram of diagrams) drawings.push(await draw(diagram));
                return JSON.stringify(drawings);
              }

              drawAll({{JsonSerializer.Serialize(diagrams)}})
                .catch(String)
                .then(answer => document.body.textContent = answer);
            </script>
            """;
}

internal sealed record Arrow(string From, string To);
