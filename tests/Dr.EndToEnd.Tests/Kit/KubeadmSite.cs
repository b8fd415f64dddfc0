using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A kubeadm cluster in <c>deploy/lab/kubeadm</c>, and the folder from which an engineer protects and rebuilds it.</summary>
internal sealed class KubeadmSite : IAsyncDisposable
{
    // The StatefulSet's volume. Its pod logs each start, and what it found, in files of its own.
    private const string Fill = """
        set -e; cd /srv/data; mkdir files; head -c 3000000 /dev/urandom >files/random; echo word >'files/a b'
        ln files/random files/hard; ln -s random files/soft; mkfifo files/pipe
        chown -R 1234:2345 files; chmod 2750 files; chmod 600 files/random; chown 999:999 .; chmod 770 .
        """;

    private static int s_sites;
    private readonly string _name =
        $"dr-lab-{System.Environment.ProcessId}-{Interlocked.Increment(ref s_sites)}{Lab.KubeadmSuffix}";
    private readonly TestFolder _folder = TestFolder.Create("kubeadm");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Whether the lab outlives the test, until <c>lab down</c>. Its folder is then part of the lab's.</summary>
    public bool IsKept { get; init; }

    /// <summary>Receives the arguments and the result of each command of the lab.</summary>
    public Action<IReadOnlyList<string>, ToolResult>? Observer { get; init; }

    public string Folder => IsKept ? Directory.CreateDirectory($"{Lab.Labs}/{_name}/site").FullName : _folder.Path;

    /// <summary>Whether Dr finds a kube-apiserver for its sandboxes.</summary>
    public bool HasApiServer { get; init; }

    /// <summary>Both programs, ssh and kubectl are on this PATH, and run inside the lab's network.</summary>
    public Dictionary<string, string> Environment =>
        new()
        {
            ["DR_LAB"] = _name,
            ["PATH"] =
                $"{File("bin")}:{EtcdVersion.V35.Folder}:{(HasApiServer ? $"{Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver"))}:" : "")}{Path.GetDirectoryName(StockTools.Restic)}:{System.Environment.GetEnvironmentVariable("PATH")}",
            ["AWS_ACCESS_KEY_ID"] = "lab-bucket",
            ["AWS_SECRET_ACCESS_KEY"] = "lab-bucket",
            ["XDG_STATE_HOME"] = File("state"),
            ["XDG_RUNTIME_DIR"] = $"{Lab.Labs}/{_name}/ssh",
        };

    public string NewestRun =>
        Path.GetFileName(Directory.GetDirectories(File("state/dr/runs")).Max(StringComparer.Ordinal))!;

    public static string Addresses(params int[] machines) =>
        string.Join(',', machines.Select(machine => $"10.78.0.{10 + machine}"));

    /// <param name="options">Of <c>lab cluster</c>.</param>
    public async Task CreateAsync(params string[] options)
    {
        await StartLabAsync(["cluster", .. options]);
        Put("dr-service", ProgramCall.Service);
        Put("dr-restore", ProgramCall.Restore);
        Put("ssh", "/usr/bin/ssh");
        Put("kubectl", $"{StockTools.Kubectl} --cache-dir={File("kubectl-cache")}");
        await FetchKubeconfigAsync();
        await LabAsync("ssh", "1", Fill);
        await KubectlAsync("label", "node", "node1", "example.org/tier=gold");
    }

    public async Task FetchKubeconfigAsync(int machine = 1)
    {
        await System.IO.File.WriteAllTextAsync(
            File("admin.conf"),
            await LabAsync("ssh", $"{machine}", "cat /etc/kubernetes/admin.conf"),
            Cancellation
        );
        System.IO.File.SetUnixFileMode(File("admin.conf"), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>Boots machine 1 without a cluster.</summary>
    /// <param name="options">Of <c>lab cluster</c>, for a cluster that is started later.</param>
    public async Task CreateEmptyAsync(params string[] options)
    {
        await StartLabAsync("up", "1");
        await System.IO.File.WriteAllLinesAsync($"{Lab.Labs}/{_name}/options", options, Cancellation);
    }

    /// <summary>Ends <c>--old</c> for the machines that are booted from now on.</summary>
    public Task UseCurrentVersionAsync() =>
        System.IO.File.WriteAllTextAsync($"{Lab.Labs}/{_name}/options", "", Cancellation);

    /// <summary>Runs the first two of the four commands.</summary>
    public async Task ProtectAsync()
    {
        (
            await RunAsync(
                $"dr-service init --discover --kubeconfig admin.conf --name prod --store-directory {File("backups")} --to dr.yaml --yes"
            )
        ).AssertExitCode(0);
        (await RunAsync("dr-service backup prod")).AssertExitCode(0);
    }

    /// <summary>Starts the service with nothing scheduled, and waits until it stores changes.</summary>
    public async Task<RunningProgram> FollowAsync(string every = "1s")
    {
        var configuration = await System.IO.File.ReadAllTextAsync(File("dr.yaml"), Cancellation);
        await System.IO.File.WriteAllTextAsync(
            File("dr.yaml"),
            configuration
                .Replace("every: 10s", $"every: {every}", StringComparison.Ordinal)
                .Replace("volumes: auto", "volumes: never", StringComparison.Ordinal)
                + "\nschedule: {proof: never, prune: never, check: never, drill: never}\n",
            Cancellation
        );
        var service = RunningProgram.Start(Call("dr-service run"));
        await Waiting.UntilAsync(
            "changes are stored",
            Waiting.WaitTimeout,
            _ =>
                Task.FromResult(
                    Directory
                        .EnumerateFiles(File("backups"), "*.seg", SearchOption.AllDirectories)
                        .Any(file => file.Contains("/segments/etcd/", StringComparison.Ordinal))
                ),
            Cancellation
        );
        return service;
    }

    /// <summary>Waits until the stored log of a database continues a backup, and reaches the present.</summary>
    public Task AwaitCoveredAsync(string database)
    {
        var now = TimeProvider.System.GetUtcNow();
        return Waiting.UntilAsync(
            $"{database} is followed",
            Waiting.WaitTimeout,
            async _ =>
            {
                await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, Cancellation);
                var windows = (await RunAsync("dr-restore list --json")).Json["covered"]!.AsArray();
                return windows.Any(window =>
                    $"{window!["source"]}" == database && (DateTimeOffset)window["until"]! > now
                );
            },
            Cancellation
        );
    }

    /// <param name="manifest">A file beside the lab's script.</param>
    public Task ApplyAsync(string manifest) =>
        LabAsync(
            "exec",
            StockTools.Kubectl,
            $"--kubeconfig={File("admin.conf")}",
            $"--cache-dir={File("kubectl-cache")}",
            "apply",
            "-f",
            Path.Combine(Path.GetDirectoryName(Lab.KubeadmScript)!, manifest)
        );

    /// <summary>Wipes all machines, and boots empty ones. The endpoint points at the first.</summary>
    public async Task LoseAsync(params int[] empty)
    {
        await LabAsync(["wipe", .. Enumerable.Range(1, 16).Select(machine => $"{machine}")]);
        await LabAsync("endpoint", $"{empty[0]}");
        await LabAsync(["up", .. empty.Select(machine => $"{machine}")]);
    }

    /// <summary>The root file system of a running machine.</summary>
    public string DiskOf(int machine) => $"{Lab.Labs}/{_name}/node{machine}/root";

    /// <summary>The files that a machine has written. They are also there while it is off.</summary>
    public string WrittenDiskOf(int machine) => $"{Lab.Labs}/{_name}/node{machine}/upper";

    public string File(string name) => Path.Combine(Folder, name);

    /// <param name="line">A command line without quoting.</param>
    public ProgramCall Call(string line) =>
        new(
            line.StartsWith("dr-service", StringComparison.Ordinal) ? ProgramCall.Service : ProgramCall.Restore,
            Folder,
            line.Split(' ')[1..]
        )
        {
            Prefix = [Lab.KubeadmScript, "exec"],
            Environment = new Dictionary<string, string>(Environment)
            {
                ["PATH"] = Environment["PATH"].Split(':', 2)[1],
            },
        };

    public Task<ProgramResult> RunAsync(string line) => Call(line).RunAsync(Cancellation);

    public async Task<string> LabAsync(params string[] arguments) =>
        (await TryAsync(arguments)).Succeeded().Output.Trim();

    /// <summary>Runs a command of the lab, which may fail.</summary>
    public async Task<ToolResult> TryAsync(params string[] arguments)
    {
        var result = await Lab.CommandAsync(_name, arguments, Cancellation);
        Observer?.Invoke(arguments, result);
        return result;
    }

    /// <summary>The width at which programs wrap what a reader sees.</summary>
    public string Columns { get; init; } = FullOutput.Unwrapped;

    /// <summary>Root on a machine. Each block has a shell of its own.</summary>
    public GuideReader ReaderOn(int machine) =>
        new(async step =>
        {
            var script = $"exec 2>&1; set -e -o pipefail; export COLUMNS={Columns}\n{step.Script}";
            var result = await TryAsync("ssh", $"{machine}", script);
            return (result.ExitCode, result.Output);
        });

    /// <summary>Runs stock Helm with the file <c>admin.conf</c>.</summary>
    public async Task HelmAsync(params string[] arguments)
    {
        var helm = Path.Combine(Lab.Root, "eng/conda-tool.sh");
        // why: the first call downloads Helm, and the lab's network has no internet access
        (await StockTools.RunAsync(helm, ["helm", "version"], cancellationToken: Cancellation)).Succeeded();
        await LabAsync(["exec", helm, "helm", "--kubeconfig", File("admin.conf"), .. arguments]);
    }

    public Task<string> KubectlAsync(params string[] arguments) => LabAsync(["kubectl", .. arguments]);

    public Task<string> NodesAsync() => KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}");

    /// <summary>The owner and mode of the StatefulSet's volume, and a digest of its files with all their metadata.</summary>
    public Task<string> VolumeAsync(int machine) =>
        LabAsync(
            "ssh",
            $"{machine}",
            "cd /srv/data && stat -c '%u:%g %a' . && set -o pipefail && tar --sort=name --numeric-owner -c files | sha256sum"
        );

    /// <summary>Fetches the workload's page, which shows the value of its Secret, through DNS and its Service.</summary>
    public async Task AssertWorkloadAnswersAsync() =>
        Assert.EndsWith(" lab-word", await LabAsync("check"), StringComparison.Ordinal);

    /// <summary>Repeats a command of the lab until it succeeds.</summary>
    public async Task<string> EventuallyAsync(params string[] arguments)
    {
        for (var attempt = 0; ; attempt++)
        {
            var result = await TryAsync(arguments);
            if (result.ExitCode == 0 || attempt == 100)
            {
                return result.Succeeded().Output.Trim();
            }

            await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, Cancellation);
        }
    }

    /// <summary>Adds the end of a pod's log to the output of the test, or the reason why there is none.</summary>
    public async Task PrintLogAsync(string space, string pod)
    {
        var log = await Lab.CommandAsync(
            _name,
            ["kubectl", "-n", space, "logs", "--tail=40", pod],
            CancellationToken.None
        );
        TestContext.Current.TestOutputHelper?.WriteLine($"{space}/{pod}:\n{log.Output}{log.Error}");
    }

    public async ValueTask DisposeAsync()
    {
        if (!IsKept)
        {
            await Lab.CommandAsync(_name, ["down"], CancellationToken.None);
        }

        _folder.Dispose();
    }

    private async Task StartLabAsync(params string[] command)
    {
        await Lab.SweepAsync(Cancellation);
        if (!IsKept)
        {
            Lab.Own(_name);
        }

        await LabAsync(command);
    }

    private void Put(string name, string command)
    {
        var path = Path.Combine(Directory.CreateDirectory(File("bin")).FullName, name);
        System.IO.File.WriteAllText(
            path,
            $"#!/bin/sh\nPATH=${{PATH#*:}} exec {Lab.KubeadmScript} exec {command} \"$@\"\n"
        );
        System.IO.File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }
}
