using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Dr.Recovery;

/// <summary>A plan as a diagram in Mermaid's language (flowchart), which wikis and version control show as a picture. Pure.</summary>
public static partial class PlanDiagram
{
    /// <summary>
    /// An arrow leads from each step to those that wait for it; transitive arrows are omitted. If many steps wait for many others, their
    /// arrows meet in one box between them.
    /// </summary>
    public static string Of(RestorePlan plan)
    {
        var names = plan
            .Steps.Select((step, index) => (step.Id, Name: $"s{index + 1}"))
            .ToDictionary(x => x.Id, x => x.Name);
        var text = new StringBuilder("flowchart LR\n");
        foreach (var part in plan.Steps.GroupBy(step => step.Id.Split('/')[0]))
        {
            text.Append($"  subgraph {part.Key}\n");
            foreach (var step in part)
            {
                text.Append($"    {names[step.Id]}[\"{Escape(step.Id)}<br>{Escape(step.Title)}{Time(step)}\"]\n");
            }

            text.Append("  end\n");
        }

        var boxes = 0;
        foreach (var waiting in Waiting(plan, names))
        {
            var before = waiting.Key.Split(' ');
            var after = waiting.ToList();
            // Mermaid does not draw more than 500 arrows, and that many would be unreadable.
            if (before.Length * after.Count > before.Length + after.Count)
            {
                var all = $"all{++boxes}";
                text.Append($"  {all}(\"all {before.Length} done\")\n");
                Draw(text, before, [all]);
                before = [all];
            }

            Draw(text, before, after);
        }

        return text.ToString();
    }

    private static void Draw(StringBuilder text, IReadOnlyList<string> before, IReadOnlyList<string> after)
    {
        foreach (var one in after)
        {
            foreach (var other in before)
            {
                text.Append($"  {other} --> {one}\n");
            }
        }
    }

    private static string Time(RestoreStep step) =>
        step.EstimatedSeconds switch
        {
            null => "",
            < 90 => string.Create(CultureInfo.InvariantCulture, $"<br>about {step.EstimatedSeconds:0} s"),
            _ => string.Create(CultureInfo.InvariantCulture, $"<br>about {step.EstimatedSeconds / 60:0} min"),
        };

    /// <summary>The names of steps, by the names of those that they wait for.</summary>
    private static IEnumerable<IGrouping<string, string>> Waiting(RestorePlan plan, Dictionary<string, string> names)
    {
        var before = Before(plan);
        return plan
            .Steps.Where(step => step.After.Count > 0)
            .GroupBy(step => string.Join(' ', Direct(step).Order(StringComparer.Ordinal)), step => names[step.Id]);

        IEnumerable<string> Direct(RestoreStep step) =>
            step
                .After.Where(other => !step.After.Any(between => before[between].Contains(other)))
                .Select(other => names[other]);
    }

    // Steps may be in any order, but their dependencies have no cycles.
    private static Dictionary<string, HashSet<string>> Before(RestorePlan plan)
    {
        var steps = plan.Steps.ToDictionary(step => step.Id);
        var before = new Dictionary<string, HashSet<string>>();
        foreach (var step in plan.Steps)
        {
            Collect(step.Id);
        }

        return before;

        HashSet<string> Collect(string id)
        {
            if (!before.TryGetValue(id, out var all))
            {
                all = [.. steps[id].After, .. steps[id].After.SelectMany(Collect)];
                before[id] = all;
            }

            return all;
        }
    }

    // A quote ends a label, and Mermaid shows an error for text that looks like a link or an email address. It draws `fa:fa-x` as an
    // icon even when escaped, unless the text is interrupted, so an invisible word break is inserted.
    private static string Escape(string text) =>
        Special()
            .Replace(text, found => $"#{(int)found.Value[0]};")
            .Replace("#58;fa-", "#58;<wbr>fa-", StringComparison.Ordinal);

    [GeneratedRegex(@"[^\p{L}\p{M}\p{N}\p{Cs} /.,'()=-]|(?<=[Ww]{3})\.", RegexOptions.CultureInvariant)]
    private static partial Regex Special();
}
