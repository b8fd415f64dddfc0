using Dr.Infrastructure.Yaml;
using Dr.Modules.Measurements;
using Dr.Recovery;
using Dr.Sources.Machines.Planning;

namespace Dr.Sources.Machines.Preflight;

/// <summary>The inventory keys <c>hardware</c> and <c>versions</c>: the requirements for the hosts.</summary>
internal static class HardwareSection
{
    public static HardwareProfile Hardware(YamlSection root, IReadOnlyList<HostEntry> hosts) =>
        root.OptionalText("hardware") is not { } name ? ProfileFile.DefaultFor(hosts)
        : HardwareProfile.BuiltIn.Contains(name) ? ProfileFile.BuiltIn(name)
        : ProfileFile.Read(root.OptionalPath("hardware")!);

    public static WantedVersions Versions(YamlSection? section)
    {
        return new WantedVersions(Of("docker"), Of("kubernetes"), Of("etcd"));

        string? Of(string program) => section?.Optional<string?>(program, Release, null);
    }

    private static string Release(string text) =>
        Version.TryParse(text, out _)
            ? text
            : throw new FormatException($"'{text}' is not a version; write for example 1.20 or 1.20.2");
}
