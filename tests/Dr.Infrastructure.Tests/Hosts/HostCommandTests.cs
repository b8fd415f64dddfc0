using System.Text.RegularExpressions;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

public sealed partial class HostCommandTests
{
    /// <summary>On RHEL 7, sync flushes the whole page cache, regardless of its file argument.</summary>
    [Fact]
    public void Every_script_that_syncs_has_a_timeout_of_minutes()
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

    /// <summary>Matches a script that calls sync, and captures its name.</summary>
    [GeneratedRegex(
        """" const string (\w+) = \$*"{3}(?:(?!"{3}).)*?[;{|\n]\s*sync\b"""",
        RegexOptions.Singleline | RegexOptions.CultureInvariant
    )]
    private static partial Regex Syncing();
}
