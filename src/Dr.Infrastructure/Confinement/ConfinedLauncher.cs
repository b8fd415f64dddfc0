using System.ComponentModel;

namespace Dr.Infrastructure.Confinement;

/// <summary>
/// The process between Dr and a confined program: another instance of Dr that restricts itself, and is then replaced by the program.
/// Unlike namespaces, Landlock and seccomp need no privilege, so they also work in a container and in Dr's systemd unit.
/// </summary>
public static class ConfinedLauncher
{
    /// <summary>The exit code if the program was not started.</summary>
    public const int Failed = 125;

    internal const string Server = "--confine-server";
    internal const string Client = "--confine-client";

    private static readonly string[] s_system =
    [
        .. "bin lib lib64 proc sbin sys usr dev/random dev/urandom dev/zero".Split(' ').Select(name => $"/{name}"),
        .. "group ld.so.cache locale.alias localtime nsswitch.conf passwd ssl/openssl.cnf"
            .Split(' ')
            .Select(name => $"/etc/{name}"),
    ];

    /// <summary>A program whose entry point calls <see cref="Intercept"/>.</summary>
    internal static string Program { get; private set; } = Path.Combine(AppContext.BaseDirectory, "dr-restore");

    /// <summary>Call it first in <c>Main</c>. It does not return if it has started a confined program.</summary>
    /// <returns>Null if the arguments are not for it; otherwise the exit code.</returns>
    public static int? Intercept(string[] arguments, TextWriter error)
    {
        if (arguments is not [(Server or Client) and var role, var folder, var path, _, ..])
        {
            Program = Path.GetFileName(Environment.ProcessPath) is null or "dotnet"
                ? Program
                : Environment.ProcessPath!;
            return null;
        }

        try
        {
            Restrict(
                folder,
                [
                    .. path.Split(':', StringSplitOptions.RemoveEmptyEntries)
                        .Select(programs => Path.GetDirectoryName(programs) ?? programs),
                ],
                role == Client
            );
            string?[] variables =
            [
                $"PATH={path}:/usr/bin:/bin",
                $"HOME={folder}",
                $"TMPDIR={folder}",
                "LC_ALL=C",
                null,
            ];
            Kernel.Require($"run {arguments[3]}", Kernel.Execute(arguments[3], [.. arguments[3..], null], variables));
        }
        catch (Exception exception) when (exception is Win32Exception or IOException or UnauthorizedAccessException)
        {
            error.WriteLine(exception.Message);
        }

        return Failed;
    }

    // Most restrictions apply to the calling thread only, which is the one that executes the program.
    private static void Restrict(string folder, string[] programs, bool mayConnect)
    {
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
        else if (!isRoot)
        {
            // As Dr's user, the program could read Dr's keys.
            throw new Win32Exception(
                "Landlock is not available; it needs Linux 5.13 or later, with landlock among its security modules"
            );
        }

        SystemCallFilter.Install(mayConnect);
    }
}
