using System.Text.RegularExpressions;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.EndToEnd.Tests.Packaging;
using Dr.Testing.CommandLine;
using Dr.Testing.Runbooks;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A kubeadm lab with a bucket, and the machine of a user who has the packages of the release, a kubeconfig and no SSH account.</summary>
internal sealed class ChartSite(KubeadmSite site) : IDisposable
{
    public const string Kubectl = "kubectl -n dr-system";
    public const string InService =
        $"{Kubectl} exec deploy/dr-service -- env DR_VERBOSE=1 COLUMNS={FullOutput.Unwrapped}";

    // A command that a restart of its pod has killed holds its lease for five minutes.
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(8);

    private RunningProgram? _bucket;
    private PageShell? _shell;

    /// <summary>Types into the shell of that machine.</summary>
    public GuideReader User =>
        field ??= new(TypeAsync)
        {
            Examples =
            {
                ["config.store.s3.region=eu-central-1"] =
                    "config.store.s3.endpoint=http://10.78.0.1:9000,config.store.s3.pathStyle=true",
            },
        };

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>As the image of a machine would have it.</summary>
    public static async Task ImportImageAsync(KubeadmSite site, int machine)
    {
        await BuiltRelease.BuildImageAsync(Cancellation);
        var import =
            $"gzip -dc '{BuiltRelease.ImageArchive}' | '{Lab.KubeadmScript}' ssh {machine} ctr -n k8s.io images import -";
        await site.LabAsync("exec", "sh", "-c", import);
    }

    /// <summary>On machine 1, because the lab has no default storage class.</summary>
    public static async Task AddStateVolumeAsync(KubeadmSite site)
    {
        await site.LabAsync("ssh", "1", "install -d -o 10001 -g 10001 /srv/dr-state");
        await site.ApplyAsync("state.yaml");
    }

    /// <summary>Starts the bucket, and gives the user a new machine. Call it once the lab is up.</summary>
    public async Task StartAsync()
    {
        var script = Path.Combine(Path.GetDirectoryName(Lab.KubeadmScript)!, "bucket.sh");
        _bucket = RunningProgram.Start(
            new ProgramCall(script, site.Folder, ["serve", site.File("bucket")])
            {
                Prefix = [Lab.KubeadmScript, "exec"],
                Environment = site.Environment,
            }
        );
        await site.EventuallyAsync("exec", "curl", "-fsS", "http://127.0.0.1:9000/minio/health/ready");
        await MoveToAsync("laptop");
    }

    /// <summary>Continues on another machine, which has only the packages, the credentials and these files of the last one.</summary>
    public async Task MoveToAsync(string name, params string[] files)
    {
        await BuiltRelease.BuildImageAsync(Cancellation);
        var home = Directory.CreateDirectory(site.File(name)).FullName;
        foreach (var file in files)
        {
            await User.RunAsync($"cp {file} {home}");
        }

        File.Copy(BuiltRelease.Chart, $"{home}/dr-chart.tgz");
        await File.WriteAllTextAsync(
            $"{home}/bucket",
            "[default]\naws_access_key_id = lab-bucket\naws_secret_access_key = lab-bucket\n",
            Cancellation
        );
        var tool = Path.Combine(Lab.Root, "eng/conda-tool.sh");
        (await StockTools.RunAsync(tool, ["helm", "version"], cancellationToken: Cancellation)).Succeeded();
        _shell?.Dispose();
        _shell = new(
            home,
            new Dictionary<string, string>
            {
                ["DR_LAB"] = site.Environment["DR_LAB"],
                ["KUBECONFIG"] = site.File("admin.conf"),
                ["KUBECACHEDIR"] = $"{home}/kube-cache",
                ["XDG_STATE_HOME"] = $"{home}/state",
                ["XDG_RUNTIME_DIR"] = site.Environment["XDG_RUNTIME_DIR"],
                ["AWS_SHARED_CREDENTIALS_FILE"] = $"{home}/bucket",
            }
        );
        var inside = $"{Lab.KubeadmScript} exec";
        await User.RunAsync(
            $$"""
            unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
            dr-service() { {{inside}} {{BuiltRelease.Folder}}/dr/dr-service "$@"; }
            dr-restore() { {{inside}} {{BuiltRelease.Folder}}/dr/dr-restore "$@"; }
            kubectl() { {{inside}} {{StockTools.Kubectl}} "$@"; }
            helm() { {{inside}} {{tool}} helm "$@"; }
            """
        );
    }

    /// <summary>Runs the first command of the README's installation with Helm.</summary>
    /// <returns>The README, before its next command.</returns>
    public async Task<Guide> CreateIdentityAsync()
    {
        var readme = User.Open("README").SkipUntil("dr-service keygen");
        var output = await readme.RunNextAsync("dr-service keygen");
        User.Examples["age1…"] = Regex.Match(output, @"age1\w+").Value;
        return readme;
    }

    /// <summary>The README's <c>helm install</c> alone.</summary>
    public string HelmInstall() => User.Open("README").Block("helm install").Split("\ndr-service")[0];

    /// <summary>Runs a command that may fail.</summary>
    public Task<(int Code, string Output)> TryAsync(string script) => TypeAsync(new(0, "", "", script, [], 1));

    /// <summary>Repeats a command until it succeeds, and prints that text.</summary>
    public async Task AwaitAsync(string script, string text)
    {
        var output = "";
        try
        {
            await Waiting.UntilAsync($"`{script}` prints '{text}'", s_timeout, PrintsAsync, Cancellation);
        }
        finally
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"$ {script}\n{output}");
        }

        async Task<bool> PrintsAsync(CancellationToken cancellationToken)
        {
            await Task.Delay(TimeSpan.FromSeconds(4), TimeProvider.System, cancellationToken);
            (var code, output) = await TryAsync(script);
            return code == 0 && output.Contains(text, StringComparison.Ordinal);
        }
    }

    public void Dispose()
    {
        _shell?.Dispose();
        if (!site.IsKept)
        {
            _bucket?.Dispose();
        }
    }

    private Task<(int Code, string Output)> TypeAsync(RunbookStep step) => _shell!.TypeAsync(step, Cancellation);
}
