using Dr.Infrastructure.Hosts;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>A session of dr-node in which restic can make one snapshot.</summary>
/// <param name="restic">Its path on the node.</param>
/// <param name="work">The session's work directory.</param>
internal sealed class BackupSession(
    NodeSession node,
    string restic,
    string work,
    RepositoryAccess access,
    ResticProgress output
)
{
    /// <summary>One restic must leave some of the writer's uploads to the others.</summary>
    public const string Connections = "--option=rest.connections=3";

    public NodeSession Node => node;

    /// <inheritdoc cref="ResticProgress.Listed"/>
    public void Listed(long bytes) => output.Listed(bytes);

    /// <param name="directory">In which restic runs.</param>
    /// <param name="arguments">Those of <c>restic backup</c>.</param>
    /// <exception cref="HostException">The session has ended.</exception>
    public async Task<HostResult> BackUpAsync(
        string directory,
        IEnumerable<string> arguments,
        byte[] input,
        CancellationToken cancellationToken
    )
    {
        var request = new RunProgram([
            restic,
            "--cache-dir",
            work,
            "--quiet",
            "backup",
            "--json",
            "--no-scan",
            Connections,
            .. arguments,
        ])
        {
            Directory = directory,
            Input = input,
            IsExpendable = true,
            Variables = new Dictionary<string, string?>
            {
                ["RESTIC_REPOSITORY"] = access.Url,
                ["RESTIC_PASSWORD"] = access.Password,
                ["RESTIC_REST_USERNAME"] = ResticGateway.User,
                ["RESTIC_REST_PASSWORD"] = access.Token,
                ["RESTIC_REPOSITORY_FILE"] = null,
                ["RESTIC_PASSWORD_FILE"] = null,
                ["RESTIC_PASSWORD_COMMAND"] = null,
                // restic then prints its status every two seconds, despite --quiet.
                ["RESTIC_PROGRESS_FPS"] = "0.5",
                ["TMPDIR"] = work,
            },
        };
        var result = await node.RunAsync(request, output, cancellationToken);
        return result with { Output = output.Kept };
    }
}
