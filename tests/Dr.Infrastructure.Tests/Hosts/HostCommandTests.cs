using System.Text.RegularExpressions;
using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

public sealed partial class HostCommandTests
{
    // The last is a run of restic, which has days.
    private const string LongTimeouts =
        @"HostCommand\.Syncing\(\s*|KubeadmShell\.Script\([^;]*?|GatewayRights\.Read( with\s*\{[^}]*\})?,\s*";

    /// <summary>On RHEL 7, sync flushes the whole page cache, regardless of its file argument.</summary>
    [Fact]
    public void Every_script_that_syncs_has_a_timeout_of_minutes()
    {
        var scripts = Directory
            .EnumerateFiles(Path.Combine(Lab.Root, "src"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(SyncingScripts)
            .ToList();

        Assert.NotEmpty(scripts);
        Assert.All(scripts, script => Assert.Matches($@"({LongTimeouts}){script.Name}", script.Source));
    }

    /// <summary>The constants and fields of a C# file that hold a script that calls sync.</summary>
    private static IEnumerable<(string Name, string Source)> SyncingScripts(string file)
    {
        var source = File.ReadAllText(file);
        var folder = Path.GetDirectoryName(file)!;
        var embedded = Embedded()
            .Matches(source)
            .Where(field => field.Groups[2].Captures.Any(script => CallsSync(Path.Combine(folder, script.Value))));
        return Syncing()
            .Matches(source)
            .Concat(embedded)
            .Select(match => (match.Groups[1].Value, source + UsesOf(file)));
    }

    /// <summary>The other files of its folder that use its class, without the name of that class.</summary>
    private static string UsesOf(string file)
    {
        var qualifier = $"{Path.GetFileNameWithoutExtension(file)}.";
        var users = Directory
            .GetFiles(Path.GetDirectoryName(file)!, "*.cs")
            .Select(File.ReadAllText)
            .Where(text => text.Contains(qualifier, StringComparison.Ordinal));
        return string.Concat(users).Replace(qualifier, "", StringComparison.Ordinal);
    }

    private static bool CallsSync(string script) =>
        File.ReadLines(script).Any(line => !line.TrimStart().StartsWith('#') && SyncCall().IsMatch(line));

    /// <summary>Matches a field that is read from <c>.sh</c> files, and captures its name and theirs.</summary>
    [GeneratedRegex("""static readonly string (\w+) =(?:[^;]*?"([\w-]+\.sh)")+""", RegexOptions.CultureInvariant)]
    private static partial Regex Embedded();

    [GeneratedRegex(@"(^|[;{|&(])\s*sync\b", RegexOptions.CultureInvariant)]
    private static partial Regex SyncCall();

    /// <summary>Matches a script that calls sync, and captures its name.</summary>
    [GeneratedRegex(
        """" const string (\w+) = \$*"{3}(?:(?!"{3}).)*?[;{|\n]\s*sync\b"""",
        RegexOptions.Singleline | RegexOptions.CultureInvariant
    )]
    private static partial Regex Syncing();
}
