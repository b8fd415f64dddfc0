using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;

namespace Dr.Distributions.Model;

/// <summary>Reads the settings and files of one machine. Writes nothing there.</summary>
internal sealed class NodeReader(IHost host, Distribution distribution)
{
    // The distribution writes the charts, the static pods and the kubelet's defaults again at each start.
    private const string ListScript = """
        cd "$1" 2>/dev/null || exit 0
        { find -L server/manifests -type f -exec grep -L -E '^ +chartContent:' {} +
          find -L server/manifests -type f ! -name 'rke2-*' ! -name 'rancher-vsphere-*' ! -name 'harvester-*'
          find -L agent/etc/containerd -name '*.tmpl'
          find -L agent/etc/kubelet.conf.d -maxdepth 1 -type f ! -name '00-*-defaults.conf' ! -name '*-cli-config*'
          find -L agent/pod-manifests -type f ! -name '.*' ! -name etcd.yaml ! -name kube-apiserver.yaml ! -name kube-proxy.yaml \
            ! -name '*-controller-manager.yaml' ! -name kube-scheduler.yaml
        } 2>/dev/null | sort -u
        """;

    /// <summary>Only the unit and the configuration files.</summary>
    /// <exception cref="HostException">The machine cannot be read.</exception>
    public async Task<NodeSettings> ReadSettingsAsync(string unit, CancellationToken cancellationToken)
    {
        var own = NodeSettings.FileOf(
            UnitSettings.Of(await new InstalledUnit(host, unit).FindAsync(cancellationToken))
        );
        var path = new NodeSettings(distribution, [own]).ConfigFile;
        return new(distribution, [own, .. await RemoteFiles.ReadAsync(host, [path, $"{path}.d"], cancellationToken)]);
    }

    /// <summary>Everything that a machine in its place needs.</summary>
    /// <inheritdoc cref="ReadSettingsAsync" path="/exception"/>
    public async Task<NodeSettings> ReadAsync(string unit, CancellationToken cancellationToken)
    {
        var settings = await ReadSettingsAsync(unit, cancellationToken);
        var listed = await host.RequireAsync(
            "list the manifests",
            HostCommand.Shell(ListScript, settings.DataDirectory),
            cancellationToken
        );
        string[] paths =
        [
            distribution.ConfigFolder,
            NodeSettings.PasswordFile,
            $"/etc/systemd/system/{unit}.service.d",
            .. listed
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(path => $"{settings.DataDirectory}/{path}"),
        ];
        var files = settings
            .Files.UnionBy(await RemoteFiles.ReadAsync(host, paths, cancellationToken), file => file.Path)
            .ToList();
        var named = files
            .Where(file => KeyReading.IsText(file) && !NamedPaths.IsBelow(file.Path, settings.DataDirectory))
            .SelectMany(file =>
                NamedPaths.In(file.Path == UnitSettings.Path ? TextOf(settings.Unit) : KeyReading.Text(file))
            )
            .Where(path => IsOwn(path, settings))
            .Except(files.Select(file => file.Path));
        files.AddRange(await RemoteFiles.ReadSmallAsync(host, [.. named], cancellationToken));
        // The administrator's kubeconfig is generated.
        string?[] generated =
        [
            $"{distribution.ConfigFolder}/{distribution.Name}.yaml",
            settings.Value("write-kubeconfig"),
        ];
        return new(distribution, [.. files.ExceptBy(generated, file => file.Path)]);
    }

    private static string TextOf(UnitSettings unit) =>
        string.Join(
            '\n',
            unit.Arguments().Select(flag => flag.Value).Concat(unit.Environment.Values).Select(value => $"={value}")
        );

    // Guides put audit policies beside the server's data, and a certificate authority that a setting names may be anywhere.
    private static bool IsOwn(string path, NodeSettings settings) =>
        NamedPaths.IsConfiguration(path)
        || (
            Path.GetExtension(path) is ".yaml" or ".yml" or ".json" or ".conf" or ".crt" or ".pem" or ".key"
            && path.Split('/')[1] is not ("proc" or "sys" or "dev" or "run")
            && path != "/etc/resolv.conf"
            && Path.GetFileName(path) is not ("ca-certificates.crt" or "ca-bundle.crt")
            && !((string[])["server/tls", "server/cred", "agent"]).Any(folder =>
                NamedPaths.IsBelow(path, $"{settings.DataDirectory}/{folder}")
            )
        );
}
