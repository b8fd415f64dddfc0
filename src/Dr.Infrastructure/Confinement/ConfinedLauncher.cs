using System.ComponentModel;
using System.Globalization;

namespace Dr.Infrastructure.Confinement;

/// <summary>
/// The process between Dr and a confined program: another instance of Dr that restricts itself, and is then replaced by the program.
/// Unlike namespaces, Landlock and seccomp need no privilege, so they also work in a container and in Dr's systemd unit.
/// </summary>
public static class ConfinedLauncher
{
    /// <summary>The exit code if the program was not started.</summary>
    public const int Failed = 125;

    /// <summary>The descriptor under which a client has its <see cref="DescriptorChannel"/>. The shell knows none above it.</summary>
    internal const int Channel = 9;

    private const string Trusted = "--confine";
    private const string Untrusted = "--confine-untrusted";

    private static readonly string[] s_system =
    [
        .. "bin lib lib64 sbin sys usr dev/random dev/urandom dev/zero".Split(' ').Select(name => $"/{name}"),
        .. "cpuinfo meminfo self stat sys".Split(' ').Select(name => $"/proc/{name}"),
        .. "group ld.so.cache locale.alias localtime nsswitch.conf passwd ssl/openssl.cnf"
            .Split(' ')
            .Select(name => $"/etc/{name}"),
    ];

    /// <summary>A program whose entry point calls <see cref="Intercept"/>.</summary>
    public static string Program { get; private set; } = Path.Combine(AppContext.BaseDirectory, "dr-restore");

    /// <summary>The launcher does not exit, so .NET would leave its debugger socket behind.</summary>
    internal static Dictionary<string, string> Variables { get; } = new() { ["DOTNET_EnableDiagnostics"] = "0" };

    /// <summary>Call it first in <c>Main</c>. It does not return if it has started a confined program.</summary>
    /// <returns>Null if the arguments are not for it; otherwise the exit code.</returns>
    public static int? Intercept(string[] arguments, TextWriter error)
    {
        if (
            arguments
            is not [
                (Trusted or Untrusted)
                and var kind,
                var folder,
                var path,
                var readable,
                var client,
                var program,
                ..,
            ]
        )
        {
            Program = Path.GetFileName(Environment.ProcessPath) is null or "dotnet"
                ? Program
                : Environment.ProcessPath!;
            return null;
        }

        try
        {
            var dotnet = ConfinedPrograms.DotnetRoot;
            int? channel = client.Length == 0 ? null : int.Parse(client, CultureInfo.InvariantCulture);
            string[] terminal = channel is null
                ? ["LC_ALL=C"]
                : ["LC_ALL=C.UTF-8", $"TERM={Environment.GetEnvironmentVariable("TERM") ?? "dumb"}"];
            string?[] variables =
            [
                $"PATH={path}",
                $"HOME={folder}",
                $"TMPDIR={folder}",
                .. terminal,
                "DOTNET_EnableDiagnostics=0",
                $"DOTNET_ROOT={dotnet}",
                null,
            ];
            Restrict(folder, readable.Split(':', StringSplitOptions.RemoveEmptyEntries), kind == Untrusted, channel);
            Kernel.Require($"run {program}", Kernel.Execute(program, [.. arguments[5..], null], variables));
        }
        catch (Exception exception) when (exception is Win32Exception or IOException or UnauthorizedAccessException)
        {
            error.WriteLine(exception.Message);
        }

        return Failed;
    }

    /// <summary>Precedes the program and its arguments.</summary>
    /// <param name="channel">Null unless it is a <see cref="ConfinedClient"/>.</param>
    internal static string[] CommandFor(string folder, ConfinedPrograms programs, DescriptorChannel? channel = null) =>
        [
            .. ReserveChannel(channel),
            Program,
            programs.AreUntrusted ? Untrusted : Trusted,
            folder,
            string.Join(':', [.. programs.Folders, "/usr/bin", "/bin"]),
            string.Join(':', programs.Readable),
            $"{channel?.ChildEnd.DangerousGetHandle()}",
        ];

    // Otherwise .NET may open a file of its own under that number, and crash when the channel replaces it.
    private static string[] ReserveChannel(DescriptorChannel? channel) =>
        channel is null || channel.ChildEnd.DangerousGetHandle() == Channel
            ? []
            : ["/bin/sh", "-c", $"exec \"$@\" {Channel}</dev/null", "dr-launcher"];

    // Most restrictions apply to the calling thread only, which is the one that executes the program.
    private static void Restrict(string folder, string[] programs, bool areUntrusted, int? channel)
    {
        // It is built first, because .NET cannot load its own files afterwards.
        var filter = new SystemCallFilter(isClient: channel is not null);
        Kernel.Require("start a session", Kernel.StartSession());
        var isRoot = Environment.IsPrivilegedProcess;
        if (isRoot)
        {
            PrivateMounts.Expose([folder, .. programs]);
            Kernel.Require("leave root's groups", Kernel.SetGroups(0, 0));
            Kernel.Require("change the group", Kernel.SetGroup(ConfinedFolder.UnprivilegedId));
            Kernel.Require("change the user", Kernel.SetUser(ConfinedFolder.UnprivilegedId));
        }

        Directory.SetCurrentDirectory(folder);
        Kernel.Require("give up privileges", Kernel.Control(Kernel.NoNewPrivileges, 1, 0, 0, 0));
        if (Landlock.Version > 0)
        {
            Landlock.Restrict([folder, "/dev/null"], [.. s_system, .. programs]);
        }
        else if (areUntrusted || !isRoot)
        {
            // As Dr's user, the program could read Dr's keys.
            throw new Win32Exception(
                "Landlock is not available; it needs Linux 5.13 or later, with landlock among its security modules"
            );
        }

        var listener = filter.Install();
        if (channel is { } toDr)
        {
            DescriptorChannel.Send(toDr, listener);
            Kernel.Require("keep the channel to Dr", Kernel.Duplicate(toDr, Channel));
        }
    }
}
