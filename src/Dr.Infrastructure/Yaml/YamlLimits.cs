using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Dr.Infrastructure.Yaml;

/// <summary>Limits that keep a generated or corrupt file from exhausting memory or the stack. Real files are far below them.</summary>
internal static class YamlLimits
{
    public const int MaxCharacters = 4 * 1024 * 1024;
    public const int MaxDepth = 64;
    public const int MaxNodes = 200_000;

    /// <summary>Scans the events without building a tree. An alias counts as a copy of its anchor.</summary>
    /// <exception cref="YamlException">The text is not valid YAML.</exception>
    /// <returns>The first limit that is exceeded and its line, or null.</returns>
    public static (long Line, string Message)? FindExcess(Parser parser)
    {
        var anchors = new Dictionary<AnchorName, Extent>();
        var open = new Stack<(AnchorName Anchor, int NodesBefore, int Deepest)>();
        var nodes = 0;
        var deepest = 0;
        while (parser.MoveNext())
        {
            switch (parser.Current)
            {
                case Scalar scalar:
                    nodes++;
                    anchors[scalar.Anchor] = new Extent(1, 0);
                    break;
                case NodeEvent start:
                    open.Push((start.Anchor, nodes++, deepest));
                    anchors.Remove(start.Anchor);
                    deepest = open.Count;
                    break;
                case MappingEnd or SequenceEnd:
                    var (anchor, nodesBefore, deepestBefore) = open.Pop();
                    anchors[anchor] = new Extent(nodes - nodesBefore, deepest - open.Count);
                    deepest = Math.Max(deepest, deepestBefore);
                    break;
                case AnchorAlias alias when anchors.TryGetValue(alias.Value, out var extent):
                    nodes += extent.Nodes;
                    deepest = Math.Max(deepest, open.Count + extent.Depth);
                    break;
                case AnchorAlias alias:
                    return (alias.Start.Line, $"the alias *{alias.Value} must follow its anchor and be outside of it");
            }

            if (nodes > MaxNodes || deepest > MaxDepth)
            {
                return (
                    parser.Current!.Start.Line,
                    nodes > MaxNodes
                        ? $"the file has more than {MaxNodes} keys and values when aliases are expanded"
                        : $"the file is nested more than {MaxDepth} levels deep"
                );
            }
        }

        return null;
    }

    private sealed record Extent(int Nodes, int Depth);
}
