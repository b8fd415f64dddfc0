using System.Diagnostics;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Processes;

/// <summary>How a <see cref="RunningProgram"/> is started and ended.</summary>
internal sealed record ProgramLaunch(ProcessStartInfo Start)
{
    private const string K3sSocket = "/run/k3s/containerd/containerd.sock";
    private const int Unprivileged = 65534;

    // A database's client needs this to release what it holds on its server.
    private static readonly TimeSpan s_containerGrace = TimeSpan.FromSeconds(20);

    /// <summary>How long it may run after the session has ended, and has closed its input.</summary>
    public TimeSpan Grace { get; init; }

    public TimeSpan Timeout { get; init; } = System.Threading.Timeout.InfiniteTimeSpan;

    /// <summary>It leads a process group, which is ended with it.</summary>
    public bool HasOwnGroup { get; init; }

    public bool DropsOutput { get; init; }

    public static ProgramLaunch Of(RunProgram request) =>
        request.Beside is { } process ? Beside(process, request) : OnNode(request);

    public static ProgramLaunch Of(Hook hook)
    {
        var separator = hook.Container.IndexOf("://", StringComparison.Ordinal);
        var id = hook.Container[(separator + "://".Length)..];
        var execId = $"dr-{Environment.ProcessId}-{Stopwatch.GetTimestamp()}";
        string[] runtime = hook.Container[..separator] switch
        {
            "containerd" => ["ctr", "-n", "k8s.io", "tasks", "exec", "--exec-id", execId, id],
            "docker" => ["docker", "exec", id],
            _ => ["crictl", "exec", id],
        };

        // env reports a missing program as a shell does, with the exit code 127.
        var start = StartOf(["env", .. runtime, .. hook.Arguments]);
        start.Environment["PATH"] = NodePrograms.SearchPath;
        if (Path.Exists(K3sSocket))
        {
            start.Environment["CONTAINERD_ADDRESS"] = K3sSocket;
        }

        // Ending the runtime's client may leave the command running, and the next hook would then overtake it.
        return new ProgramLaunch(start)
        {
            Timeout = hook.Timeout,
            Grace = System.Threading.Timeout.InfiniteTimeSpan,
            DropsOutput = true,
        };
    }

    private static ProgramLaunch OnNode(RunProgram request)
    {
        var start = StartOf(request.Arguments);
        start.WorkingDirectory = request.Directory;

        // As a shell does. A directory of a container has no other path here, and restic needs one.
        start.Environment["PWD"] = request.Directory;
        foreach (var (name, value) in request.Variables)
        {
            if (value is null)
            {
                start.Environment.Remove(name);
            }
            else
            {
                start.Environment[name] = value;
            }
        }

        return new ProgramLaunch(start);
    }

    // setsid, setpriv and nsenter are the node's programs. Only the last program is the container's, and it starts without privileges.
    // A process with several threads, such as this one, cannot enter a mount namespace itself.
    private static ProgramLaunch Beside(ProcessKey process, RunProgram request)
    {
        var folder = ProcessTable.FolderOf(process);
        var identity = ProcessIdentity.Read(folder);
        if (identity.User == 0 && ProcessIdentity.IsInContainer(folder))
        {
            identity = request.AcceptsOtherUser
                ? identity with
                {
                    User = Unprivileged,
                    Group = Unprivileged,
                    OtherGroups = [],
                }
                : throw new RequestFailedException(FailureKind.RootInContainer, "the server runs as root");
        }

        string[] setpriv = ["setpriv", "--no-new-privs", .. identity.SetprivOptions];
        string[] nsenter =
        [
            "nsenter",
            "--target",
            $"{process.Id}",
            "--all",
            "--root",
            "--wd",
            .. identity.NsenterOptions,
        ];
        var start = StartOf(["setsid", .. setpriv, .. nsenter, .. request.Arguments]);
        start.Environment.Clear();
        start.Environment["PATH"] = NodePrograms.SearchPath;
        start.Environment["LC_ALL"] = "C";
        return new ProgramLaunch(start) { Grace = s_containerGrace, HasOwnGroup = true };
    }

    private static ProcessStartInfo StartOf(IReadOnlyList<string> arguments) =>
        new(NodePrograms.Find(arguments[0]), arguments.Skip(1))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
}
