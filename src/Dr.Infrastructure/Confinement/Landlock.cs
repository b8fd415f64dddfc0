using System.Runtime.InteropServices;

namespace Dr.Infrastructure.Confinement;

/// <summary>Limits the files that this thread and its children can open, see landlock(7).</summary>
internal static class Landlock
{
    // The same on all architectures.
    private const long CreateRuleset = 444;
    private const long AddRule = 445;
    private const long RestrictSelf = 446;

    private const ulong Execute = 1;
    private const ulong WriteFile = 1 << 1;
    private const ulong ReadFile = 1 << 2;
    private const ulong ReadDirectory = 1 << 3;
    private const ulong Truncate = 1 << 14;
    private const ulong OfFiles = Execute | WriteFile | ReadFile | Truncate;

    // Abstract Unix sockets and signals.
    private const ulong Scopes = 3;

    /// <summary>Negative if the kernel lacks Landlock, or a filter denies it.</summary>
    public static long Version => Kernel.Call(CreateRuleset, 0, 0, 1, 0);

    /// <summary>A path that does not exist is skipped.</summary>
    public static unsafe void Restrict(IEnumerable<string> writable, IEnumerable<string> readable)
    {
        // Versions 2 and 3 each added a right.
        var all = (1UL << (int)(12 + Math.Min(Version, 3))) - 1;
        var attributes = stackalloc ulong[] { all, 0, Version >= 6 ? Scopes : 0 };
        var ruleset = Kernel.Require(
            "create a Landlock ruleset",
            Kernel.Call(CreateRuleset, (nint)attributes, 3 * sizeof(ulong), 0, 0)
        );
        var rules = writable
            .Select(path => (path, all & ~Execute))
            .Concat(readable.Select(path => (path, Execute | ReadFile | ReadDirectory)));
        foreach (var (path, rights) in rules.Where(rule => Path.Exists(rule.path)))
        {
            var rule = new PathBeneath(Directory.Exists(path) ? rights : rights & OfFiles, Kernel.OpenPath(path));
            Kernel.Require($"allow access to {path}", Kernel.Call(AddRule, (nint)ruleset, 1, (nint)(&rule), 0));
        }

        Kernel.Require("enforce the Landlock ruleset", Kernel.Call(RestrictSelf, (nint)ruleset, 0, 0, 0));
    }

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private readonly record struct PathBeneath(ulong Rights, int Descriptor);
}
