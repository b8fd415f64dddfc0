using System.Text.Json;
using Dr.Node.Protocol;

namespace Dr.Node.Processes;

/// <summary>Reads the variables and the arguments of a process. An entry point may have unset some, so its container's configuration is read too.</summary>
internal static class ContainerEnvironment
{
    private const int IdLength = 64;

    // Of containerd, k3s and Docker. Below each are RUNTIME.task/NAMESPACE/ID.
    private static readonly string[] s_containerdStates =
    [
        "/run/containerd",
        "/run/k3s/containerd",
        "/run/docker/containerd/daemon",
    ];

    public static ProcessEnvironment Read(ProcessKey process)
    {
        var folder = ProcessTable.FolderOf(process);
        var own = File.ReadAllText($"{folder}/environ").Split('\0');
        var configuration = ContainerIdsOf(folder).SelectMany(ConfigurationsOf).FirstOrDefault(File.Exists);
        var variables = new Dictionary<string, string>();
        foreach (var variable in own.Concat(ListIn(configuration, "env")))
        {
            if (variable.Split('=', 2) is [var name, [_, ..] value])
            {
                variables.TryAdd(name, value);
            }
        }

        var arguments = File.ReadAllText($"{folder}/cmdline").Split('\0').SkipLast(1);
        return new ProcessEnvironment(variables, [.. ListIn(configuration, "args"), .. arguments]);
    }

    private static IEnumerable<string> ContainerIdsOf(string folder) =>
        File.ReadAllText($"{folder}/cgroup")
            .Split('\n', '/', ':', '-', '.')
            .Where(word => word.Length == IdLength && word.All(char.IsAsciiHexDigitLower))
            .Distinct();

    /// <summary>The paths at which a runtime may have the OCI configuration of a container.</summary>
    private static IEnumerable<string> ConfigurationsOf(string id)
    {
        var ofContainerd =
            from state in s_containerdStates
            from runtime in Subdirectories(state, "*.task")
            from space in Subdirectories(runtime, "*")
            select $"{space}/{id}/config.json";
        var ofCriO = $"/run/containers/storage/overlay-containers/{id}/userdata/config.json";
        return ofContainerd.Append(ofCriO);
    }

    private static string[] Subdirectories(string directory, string pattern) =>
        Directory.Exists(directory) ? Directory.GetDirectories(directory, pattern, new EnumerationOptions()) : [];

    private static List<string> ListIn(string? configuration, string name)
    {
        if (configuration is null)
        {
            return [];
        }

        using var document = JsonDocument.Parse(File.ReadAllBytes(configuration));
        return
            document.RootElement.TryGetProperty("process", out var process)
            && process.TryGetProperty(name, out var list)
            && list.ValueKind == JsonValueKind.Array
            ? [.. list.EnumerateArray().Select(entry => entry.ToString())]
            : [];
    }
}
