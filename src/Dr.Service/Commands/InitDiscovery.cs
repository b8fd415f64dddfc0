using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Recovery;
using Dr.Setup.Chart;
using Dr.Setup.Continuation;
using Dr.Setup.Discovery;

namespace Dr.Service.Commands;

/// <summary>The options of <c>init --discover</c> and <c>init --kit</c>.</summary>
internal sealed class InitDiscovery
{
    private readonly Option<bool> _discover = new("--discover")
    {
        Description =
            "read a running cluster, generate the keys, and write a complete dr.yaml; if repeated, renew its logins and addresses",
    };
    private readonly Option<string> _kit = Text(
        "--kit",
        "FILE",
        "continue the protection that this rescue kit belongs to, on a new machine or after a rebuild"
    );
    private readonly Option<string> _kubeconfig = Text(
        "--kubeconfig",
        "FILE",
        "a cluster administrator's kubeconfig; default: $KUBECONFIG or ~/.kube/config"
    );
    private readonly Option<string> _name = Text(
        "--name",
        "NAME",
        "the name of the cluster in Dr; default: production"
    );
    private readonly Option<string> _directory = Text("--store-directory", "DIR", "store the points in this directory");
    private readonly Option<string> _s3 = Text(
        "--store-s3",
        "URL",
        "store the points in this bucket: s3://BUCKET/PREFIX"
    );
    private readonly Option<string> _endpoint = Text("--store-endpoint", "URL", "the S3 server, unless it is Amazon's");
    private readonly Option<bool> _service = new("--service")
    {
        Description =
            $"also set up the packaged service: {ConfigurationFile.SystemWide}, its secrets, its store and its SSH key",
    };
    private readonly Option<string> _release = ReleaseOptions.Release(
        "for --kit: let this Helm release continue the protection; default: that of the kit"
    );

    private readonly Option<string> _daemonSet = Text(
        "--daemonset",
        ReleaseOptions.HelpName,
        "reach the nodes through this DaemonSet of the Helm chart, instead of their own SSH"
    );

    private readonly SshOptions _ssh = new();
    private readonly Option<bool> _yes = new("--yes") { Description = "do not ask before the cluster is changed" };

    public IReadOnlyList<Option> Options =>
        [
            _discover,
            _kit,
            _service,
            _kubeconfig,
            _name,
            _directory,
            _s3,
            _endpoint,
            .. _ssh.All,
            _daemonSet,
            _release,
            _yes,
        ];

    /// <exception cref="DrException">One of the options is given without <c>--discover</c> (<see cref="ErrorCode.Usage"/>).</exception>
    public bool IsWanted(Invocation invocation) =>
        invocation.Value(_discover)
        || invocation.IsGiven(_kit)
        || (
            Options.FirstOrDefault(invocation.IsGiven) is { } stray
                ? throw new DrException(
                    ErrorCode.Usage,
                    $"{stray.Name} has no effect without --discover",
                    "add --discover"
                )
                : false
        );

    /// <summary>The dr.yaml that is meant without <c>--to</c>; null for that in the current directory.</summary>
    public string? FindFile(Invocation invocation)
    {
        if (IsForService(invocation))
        {
            return ConfigurationFile.SystemWide;
        }
        // A first discovery needs a store.
        var isRepeated = invocation.Value(_discover) && !invocation.IsGiven(_kit) && !NamesStore(invocation);
        return isRepeated ? ConfigurationFile.TryFind(null, invocation.ProgramEnvironment) : null;
    }

    /// <returns>The release that is to continue the protection of <c>--kit</c>; null if a service on this machine is.</returns>
    public HelmRelease? FindRelease(Invocation invocation)
    {
        var named = ReleaseOptions.Read(invocation, _release, HelmRelease.Parse);
        var kit = invocation.PathOf(_kit);
        var release =
            named
            ?? (
                kit is null ? null : RescueKit.Read(kit).ToConfiguration(invocation.ProgramEnvironment.Variable).Release
            );
        return release is not null && (kit is null || IsForService(invocation))
            ? throw new DrException(
                ErrorCode.Usage,
                $"the Helm release {release} is set up by its chart, and continued with --kit alone",
                "install the chart, then run `dr-service init --kit FILE` without --service"
            )
            : release;
    }

    /// <param name="to">The new kit; null to replace the old one.</param>
    public async Task<ErrorCode?> ContinueAsync(
        Invocation invocation,
        HelmRelease name,
        string? to,
        CancellationToken cancellationToken
    )
    {
        var kit = RescueKit.Read(invocation.PathOf(_kit)!);
        var file = Directory.Exists(to) ? Path.Combine(to, RescueKit.Name) : to ?? kit.File;
        if (Path.GetExtension(file) is ".yaml" or ".yml")
        {
            throw new DrException(
                ErrorCode.Usage,
                $"will not write {file}: the Helm release {name} has its dr.yaml in the cluster, and --to names the new kit",
                "remove --to"
            );
        }

        using var release = await ReleaseOptions.OpenAsync(
            invocation,
            name,
            invocation.PathOf(_kubeconfig),
            cancellationToken
        );
        var request = ReadRequest(invocation, file, discovers: false) with
        {
            Kubeconfig = release.Api.Options.Kubeconfig,
        };
        var report = await new ReleaseContinuation(kit, release, request, invocation.ProgramEnvironment).RunAsync(
            cancellationToken
        );
        invocation.Write(report, console => InitText.Show(console, report));
        return report.Problems.Count > 0 || report.Trial.HasFailed ? ErrorCode.Degraded : null;
    }

    /// <returns>Null for exit code 0.</returns>
    public async Task<ErrorCode?> RunAsync(Invocation invocation, string file, CancellationToken cancellationToken)
    {
        if (invocation.PathOf(_kit) is { } kit)
        {
            return await ContinueAsync(invocation, RescueKit.Read(kit), file, cancellationToken);
        }

        if (IsDiscovered(file))
        {
            return await RefreshAsync(invocation, file, cancellationToken);
        }
        var name = ClusterName.Parse(invocation.Value(_name) ?? "production");
        var store = ReadStore(invocation);
        EnsureCanConfirm(invocation);

        var setup = new DiscoverySetup(file, name, store, ReadSsh(invocation), invocation.ProgramEnvironment)
        {
            ForService = IsForService(invocation),
            IsNamed = invocation.IsGiven(_name),
        };
        var report = await setup.RunAsync(
            ReadKubeconfig(invocation),
            cluster => ConfirmAsync(invocation, name, cluster, setup.Changes, cancellationToken),
            invocation.LineProgress,
            cancellationToken
        );
        invocation.Write(report, console => InitText.Show(console, report, setup.ForService));
        return report.Works && !report.Trial.HasFailed ? null : ErrorCode.Degraded;
    }

    private async Task<ErrorCode?> ContinueAsync(
        Invocation invocation,
        RescueKit kit,
        string file,
        CancellationToken cancellationToken
    )
    {
        var discovers =
            invocation.Value(_discover)
            || invocation.IsGiven(_kubeconfig)
            || RefreshSetup.WasDiscovered(kit.ConfigurationText);
        var request = ReadRequest(invocation, file, discovers);
        if (discovers)
        {
            EnsureCanConfirm(invocation);
        }

        var report = await new KitSetup(kit, request, invocation.ProgramEnvironment, invocation.LineProgress).RunAsync(
            (name, cluster, changes) => ConfirmAsync(invocation, name, cluster, changes, cancellationToken),
            cancellationToken
        );
        invocation.Write(report, console => InitText.Show(console, report));
        return report.Problems.Count > 0 || report.Trial.HasFailed ? ErrorCode.Degraded : null;
    }

    private async Task<ErrorCode?> RefreshAsync(Invocation invocation, string file, CancellationToken cancellationToken)
    {
        var request = ReadRequest(invocation, file, discovers: true);
        EnsureCanConfirm(invocation);
        var report = await new RefreshSetup(request, invocation.ProgramEnvironment, invocation.LineProgress).RunAsync(
            (name, cluster, changes) => ConfirmAsync(invocation, name, cluster, changes, cancellationToken),
            cancellationToken
        );
        invocation.Write(report, console => InitText.Show(console, report));
        return report.Problems.Count > 0 ? ErrorCode.Degraded : null;
    }

    private static bool IsDiscovered(string file)
    {
        try
        {
            return RefreshSetup.WasDiscovered(File.ReadAllText(file));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // If it exists, a first discovery refuses to overwrite it.
            return false;
        }
    }

    private bool NamesStore(Invocation invocation) =>
        new Option[] { _directory, _s3, _endpoint }.Any(invocation.IsGiven);

    private KitRequest ReadRequest(Invocation invocation, string file, bool discovers) =>
        new(
            file,
            discovers ? ReadKubeconfig(invocation) : null,
            invocation.Value(_name),
            NamesStore(invocation) ? ReadStore(invocation) : null,
            _ssh.All.Append(_daemonSet).Any(invocation.IsGiven) ? ReadSsh(invocation) : null,
            IsForService(invocation)
        );

    private SshAccess ReadSsh(Invocation invocation) =>
        _ssh.Read(invocation) with
        {
            DaemonSet = ReleaseOptions.Read(invocation, _daemonSet, NodeDaemonSet.Parse),
        };

    private bool IsForService(Invocation invocation) => invocation.Value(_service);

    private StoreChoice ReadStore(Invocation invocation) =>
        StoreChoice.Of(invocation.PathOf(_directory), invocation.Value(_s3), invocation.Value(_endpoint));

    private string ReadKubeconfig(Invocation invocation) =>
        invocation.PathOf(_kubeconfig) ?? DefaultKubeconfig(invocation.ProgramEnvironment);

    private void EnsureCanConfirm(Invocation invocation)
    {
        if (!invocation.Value(_yes))
        {
            invocation.EnsureCanConfirm();
        }
    }

    private Task ConfirmAsync(
        Invocation invocation,
        ClusterName name,
        DiscoveredCluster cluster,
        IReadOnlyList<string> changes,
        CancellationToken cancellationToken
    ) =>
        invocation.Value(_yes)
            ? Task.CompletedTask
            : invocation.ConfirmAsync(
                console => InitText.Describe(console, cluster, "Will be created or updated in the cluster", changes),
                $"{name}",
                cancellationToken
            );

    private static string DefaultKubeconfig(ProgramEnvironment environment) =>
        environment.PathOf(
            environment.Variable("KUBECONFIG")?.Split(':')[0]
                ?? Path.Combine(environment.Variable("HOME") ?? "", ".kube/config")
        );

    private static Option<string> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };
}
