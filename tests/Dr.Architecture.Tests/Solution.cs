using System.Reflection;
using System.Runtime.CompilerServices;
using ArchUnitNET.Loader;

namespace Dr.Architecture.Tests;

/// <summary>The assemblies and source files that the rules are checked against.</summary>
internal static class Solution
{
    public static readonly Assembly Core = Assembly.Load("Dr.Core");
    public static readonly Assembly Infrastructure = Assembly.Load("Dr.Infrastructure");
    public static readonly Assembly Modules = Assembly.Load("Dr.Modules");
    public static readonly Assembly Application = Assembly.Load("Dr.Application");
    public static readonly Assembly Service = Assembly.Load("dr-service");
    public static readonly Assembly Restore = Assembly.Load("dr-restore");

    public static readonly Assembly[] Sources =
    [
        .. Directory
            .GetDirectories(Path.Combine(FindRoot(), "src"), "Dr.Sources.*")
            .Select(folder => Assembly.Load(Path.GetFileName(folder))),
    ];

    /// <summary>From the lowest to the highest.</summary>
    public static readonly Assembly[][] Layers =
    [
        [Core, Assembly.Load("Dr.Node")],
        [Infrastructure],
        [Modules],
        [Assembly.Load("Dr.LiveCluster")],
        Sources,
        [Assembly.Load("Dr.EtcdObjects"), Assembly.Load("Dr.Distributions")],
        [Application],
        [Assembly.Load("Dr.History"), Assembly.Load("Dr.Setup")],
        [Service, Restore],
    ];

    public static readonly Assembly[] Assemblies = [.. Layers.SelectMany(layer => layer)];

    // Loading takes seconds, and most tests do not need it.
    public static ArchUnitNET.Domain.Architecture Architecture =>
        field ??= new ArchLoader().LoadAssemblies(Assemblies).Build();

    public static string Root { get; } = FindRoot();

    public static IEnumerable<string> SourceFiles(params string[] folders) => Files("*.cs", folders);

    public static IEnumerable<string> ScriptFiles(params string[] folders) => Files("*.sh", folders);

    private static IEnumerable<string> Files(string pattern, string[] folders) =>
        folders.SelectMany(folder =>
            Directory.EnumerateFiles(Path.Combine(Root, folder), pattern, SearchOption.AllDirectories)
        );

    private static string FindRoot([CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "..", ".."));
}
