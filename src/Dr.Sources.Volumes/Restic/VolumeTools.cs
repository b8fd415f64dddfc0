using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.NodeAccess;
using Dr.Modules.Sandboxes;
using Dr.Randomness;
using Dr.Recovery;

namespace Dr.Sources.Volumes.Restic;

/// <summary>How the module finds restic and reaches a node.</summary>
/// <param name="Path">The folders in which restic is looked for, as in PATH.</param>
public sealed record VolumeTools(string? Path, TimeProvider Clock, IRandomSource Random)
{
    public const string InstallHint =
        "use Dr's package or archive, which include restic; or install restic 0.18 or later as a static binary on the PATH: the release from restic.net, or the conda-forge package restic";

    private static readonly Version s_oldest = new(0, 18);

    public static VolumeTools Standard =>
        new(Environment.GetEnvironmentVariable("PATH"), TimeProvider.System, new SystemRandomSource());

    /// <summary>The host of a node that is backed up, by its name.</summary>
    public Func<string, SshAccess, IHost> Connect { get; init; } = (name, access) => HostSet.Reach(name, access, Clock);

    /// <summary>A copy that shows no progress for this long is stopped.</summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Null if restic is not installed.</summary>
    public string? Program => ProgramFor(ServerPrograms.Machine);

    /// <summary>Dr's own comes first, because a distribution's may be too old.</summary>
    /// <param name="machine">As <c>uname -m</c> prints it.</param>
    /// <returns>Null if there is no restic for that CPU.</returns>
    public string? ProgramFor(string machine)
    {
        var programs = new ServerPrograms(Path);
        return programs.Find(System.IO.Path.Combine(AppContext.BaseDirectory, "restic"), $"restic-{machine}")
            ?? programs.Find(null, machine == ServerPrograms.Machine ? "restic" : $"restic-{machine}");
    }

    /// <summary>The path and the version of a usable restic.</summary>
    /// <exception cref="DrException">It is missing or too old.</exception>
    public async Task<(string Program, Version Version)> RequireAsync(CancellationToken cancellationToken)
    {
        var program =
            Program
            ?? throw new DrException(
                ErrorCode.Failed,
                "cannot read or copy volumes: restic is not installed on this machine",
                InstallHint
            );
        var result = await new LocalHost("this machine", Clock).RunAsync(
            new HostCommand([program, "version"]),
            cancellationToken
        );
        return
            result.Output.Split(' ', '-') is ["restic", var text, ..]
            && Version.TryParse(text, out var version)
            && version >= s_oldest
            ? (program, version)
            : throw new DrException(
                ErrorCode.Failed,
                $"cannot use {program}: it is not restic {s_oldest} or later: {result.LastLine}",
                InstallHint
            );
    }
}
