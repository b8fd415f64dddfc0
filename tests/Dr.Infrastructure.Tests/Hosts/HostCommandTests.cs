using System.Text.RegularExpressions;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

public sealed partial class HostCommandTests
{
    /// <summary>The sync of RHEL 7 writes out all that the machine has in memory, whatever file it is given.</summary>
    [Fact]
    public void Every_script_that_syncs_has_minutes_for_it()
    {
        var scripts = Directory
            .EnumerateFiles(Path.Combine(Lab.Root, "src"), "*.cs", SearchOption.AllDirectories)
            .Select(File.ReadAllText)
            .SelectMany(source =>
                Syncing().Matches(source).Select(match => (Name: match.Groups[1].Value, Source: source))
            )
            .ToList();

        Assert.NotEmpty(scripts);
        Assert.All(
            scripts,
            script =>
                Assert.Matches($@"(HostCommand\.Syncing\(\s*|KubeadmShell\.Script\([^;]*?){script.Name}", script.Source)
        );
    }

    /// <summary>A script that calls it, with its name.</summary>
    [GeneratedRegex(
        """" const string (\w+) = \$*"{3}(?:(?!"{3}).)*?[;{|\n]\s*sync\b"""",
        RegexOptions.Singleline | RegexOptions.CultureInvariant
    )]
    private static partial Regex Syncing();
}
