using System.CommandLine;
using Dr.Modules.Topology;

namespace Dr.Sources.Kubernetes.Naming;

/// <summary>Lets the options that take a namespace or a claim take every form of its name.</summary>
public static class NameOptions
{
    /// <summary>The commands then read only <c>shop</c> from <c>--namespace</c>, and <c>volumes:shop/data</c> from <c>--accept</c>.</summary>
    public static void AddParsers(IEnumerable<Command> commands)
    {
        foreach (var option in commands.SelectMany(command => command.Options))
        {
            switch (option)
            {
                case Option<string> { Name: "--namespace" } one:
                    one.CustomParser = result => NamespaceOf(result.Tokens[0].Value);
                    break;
                case Option<string[]> { Name: "--namespace" } several:
                    several.CustomParser = result => [.. result.Tokens.Select(token => NamespaceOf(token.Value))];
                    break;
                case Option<string[]> { Name: "--accept" } accepted:
                    accepted.CustomParser = result => [.. result.Tokens.Select(token => AcceptedOf(token.Value))];
                    break;
            }
        }
    }

    private static string NamespaceOf(string text) =>
        NameParser.Literal.Parse(text) is { Kind: NameKind.Application } name ? name.Owner.Namespace : text;

    // No source has a slash in its name. A database is not widened to its claim, which may have other data.
    private static string AcceptedOf(string text)
    {
        var name = NameParser.Literal.ParseData(text);
        return name is { IsWholeClaim: true, Owner.Namespace: not "" } && !text.Contains(':', StringComparison.Ordinal)
            ? $"{RestoreParts.Volumes}:{name.Owner}"
            : text;
    }
}
