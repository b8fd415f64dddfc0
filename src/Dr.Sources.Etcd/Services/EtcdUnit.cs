using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;

namespace Dr.Sources.Etcd.Services;

/// <summary>A systemd unit that is configured to run an etcd member, and how it would start now.</summary>
internal sealed record EtcdUnit(UnitFacts Unit, EtcdCommand Command, MemberService Service)
{
    /// <summary>Whether a restore starts the member with this unit, instead of writing one.</summary>
    public bool IsKept => !Unit.IsWrittenByDr && !Unit.IsTransient;

    /// <returns>Null if there is no such unit, if it starts a container, or if it is still as a package installs it.</returns>
    /// <exception cref="HostException">The host does not respond, or the configuration cannot be read.</exception>
    public static async Task<EtcdUnit?> FindAsync(IHost host, string name, CancellationToken cancellationToken)
    {
        // The paths of a container are not the host's.
        if (
            await new InstalledUnit(host, name).FindAsync(cancellationToken) is not { Command: [var program, ..] } unit
            || Path.GetFileName(program) is "docker" or "podman" or "nerdctl" or "ctr" or "rkt"
        )
        {
            return null;
        }

        var command = await ReadAsync(host, unit, cancellationToken);
        // A wrapper script hides its flags, but its process shows them.
        if (!command.Effective.ContainsKey("data-dir"))
        {
            var processes = await EtcdProcess.ListAsync(host, cancellationToken);
            command = processes.FirstOrDefault(process => process.Service.Unit == name)?.Command ?? command;
        }

        var service = command.ToService(unit.User ?? "root", name) with { IsWrittenByDr = unit.IsWrittenByDr };
        var isConfigured = service
            .Urls("listen-client-urls")
            .Concat(service.Urls("listen-peer-urls"))
            .Any(url => !url.IsLoopback);
        return isConfigured ? new EtcdUnit(unit, command, service) : null;
    }

    private static Task<EtcdCommand> ReadAsync(IHost host, UnitFacts unit, CancellationToken cancellationToken)
    {
        var start = Math.Max(0, unit.Command.ToList().FindIndex(EtcdFlags.IsServer));
        var launcher = unit.Command.Take(start).ToList();
        var unset = launcher.Zip(launcher.Skip(1)).Where(pair => pair.First == "-u").Select(pair => pair.Second);
        return EtcdCommand.ReadAsync(
            host,
            [.. unit.Command.Skip(start).TakeWhile(word => !IsShellOperator(word))],
            unit.Environment.ExceptBy(unset, variable => variable.Key),
            Path.IsPathRooted(unit.WorkingDirectory) ? unit.WorkingDirectory : "/",
            "",
            cancellationToken
        );
    }

    private static bool IsShellOperator(string word) => word is ['>' or '|' or '&' or ';', ..] or ['1' or '2', '>', ..];
}
