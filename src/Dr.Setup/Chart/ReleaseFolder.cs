using System.Text;
using Dr.Application.Configuration;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Pipelines.Age;
using Dr.Setup.Discovery;
using Dr.Setup.Keys;

namespace Dr.Setup.Chart;

/// <summary>Gives the Job the dr.yaml and the key files that the pod of the service will have, so that it can use them first.</summary>
/// <inheritdoc cref="ChartSetup" path="/param"/>
internal sealed class ReleaseFolder(HelmRelease release, string given, string file, TimeProvider clock)
{
    private const string ValuesFile = "values.yaml";

    private readonly SetupFolder _folder = new(file, clock);

    /// <summary>Empty if the cluster has no etcd.</summary>
    public string EtcdCertificate =>
        _folder.PathOf(ConfigurationText.EtcdCertificate) is var path && File.Exists(path)
            ? File.ReadAllText(path)
            : "";

    /// <summary>The files that a kit needs. It is written from the Secret alone.</summary>
    public static IEnumerable<string> PublicFilesOf(DrConfiguration configuration) =>
        configuration
            .Copies.Select(copy => copy.Store.Settings.Ca)
            .Concat([
                configuration.Store.Settings.Ca,
                configuration.Clusters[0].RecipientsFile,
                .. configuration.Signing.Trusted,
            ])
            .OfType<string>();

    /// <returns>The text of dr.yaml.</returns>
    public async Task<string> WriteAsync(
        SecretFiles files,
        Dictionary<string, string> renewed,
        Recipient recovery,
        DiscoveredCluster cluster,
        CancellationToken cancellationToken
    )
    {
        _folder.Create(null);
        var contents = files.Names.ToDictionary(name => name, name => files[name]);
        // The kubelet's own entries start with two dots.
        foreach (var path in Directory.GetFiles(given).Where(path => !Path.GetFileName(path).StartsWith('.')))
        {
            contents[Path.GetFileName(path)] = await File.ReadAllBytesAsync(path, cancellationToken);
        }

        // As in the pod of the service, the keys of the release come last.
        foreach (var name in (string[])[NewKeyFiles.SigningKeyName, NewKeyFiles.PublicKeyName, ReleaseKeys.Prover])
        {
            contents[name] = files[name];
        }

        foreach (var (name, content) in renewed)
        {
            contents[name] = Encoding.UTF8.GetBytes(content);
        }

        foreach (var (name, content) in contents)
        {
            await using var stream = LocalFiles.Create(_folder.PathOf($"keys/{name}"));
            await stream.WriteAsync(content, cancellationToken);
        }

        using var prover = Identity.ParseFile(files.TextOf(ReleaseKeys.Prover)!, $"{release.Secret}")[0];
        // Other public keys in the Secret are copies for the kit, and are trusted only while the values name them.
        var earlier = files.Names.Where(name => name.StartsWith(ReleaseKeys.Earlier, StringComparison.Ordinal));
        var text = new ChartConfiguration(
            release,
            Encoding.UTF8.GetString(contents[ValuesFile]),
            $"{recovery}",
            $"{prover.Recipient}",
            [NewKeyFiles.PublicKeyName, .. earlier.Order(StringComparer.Ordinal)]
        ).For(cluster);
        await File.WriteAllTextAsync(file, text, cancellationToken);
        return text;
    }
}
