using System.Text;

namespace Dr.Infrastructure.Hosts;

/// <summary>The unit file of a service, for systemd 219 (RHEL 7) and later.</summary>
internal static class SystemdUnit
{
    public static string Of(ServiceDefinition service) =>
        "# Written by Dr: the next restore onto this host writes it anew.\n[Unit]\n"
        + $"Description={service.Name}\nWants=network-online.target\nAfter=network-online.target\n{Mounts(service)}\n[Service]\n"
        // Only root can enter Dr's folder.
        + (service.User is null ? $"WorkingDirectory={service.Folder}\n" : "")
        + Execution(service)
        + "Restart=on-failure\nRestartSec=5\nTimeoutStopSec=20\nLimitNOFILE=65536\nUMask=0077\n\n"
        + "[Install]\nWantedBy=multi-user.target\n";

    /// <summary>A drop-in that replaces the command of another unit.</summary>
    public static string DropIn(ServiceDefinition service) =>
        "# Written by Dr: a restore needed other settings than the unit has. Delete this file when the unit has them.\n"
        + $"[Unit]\n{Mounts(service)}\n[Service]\nExecStart=\n{Execution(service)}";

    private static string Mounts(ServiceDefinition service) =>
        string.Concat(
            service.RequiredDirectories.Select(path => $"RequiresMountsFor={Quote(path, isCommand: false)}\n")
        );

    private static string Execution(ServiceDefinition service)
    {
        var text = new StringBuilder(service.User is { } user ? $"User={user}\n" : "");
        foreach (var (key, value) in service.Environment.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            text.Append($"Environment={Quote($"{key}={value}", isCommand: false)}\n");
        }

        // Unlike a condition, a failed command is retried. That covers a disk that systemd does not mount itself.
        foreach (var path in service.RequiredDirectories)
        {
            text.Append($"ExecStartPre=/usr/bin/test -d {Quote(path, isCommand: true)}\n");
        }

        // why: systemd before 235 cuts a line after 2,047 bytes
        var command = string.Join(" \\\n", service.Arguments.Select(argument => Quote(argument, isCommand: true)));
        return text.Append($"ExecStart={command}\n").ToString();
    }

    // why: % begins a specifier everywhere, $ a variable in commands only; in quotes a backslash begins an escape
    private static string Quote(string text, bool isCommand)
    {
        var escaped = text.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("%", "%%", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);
        return $"\"{(isCommand ? escaped.Replace("$", "$$", StringComparison.Ordinal) : escaped)}\"";
    }
}
