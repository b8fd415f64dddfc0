using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>An installation that captures key material from this machine, and a local host to restore it to.</summary>
internal sealed class KeyStage : IAsyncDisposable
{
    // why: differs from the default mode of a new folder
    private const UnixFileMode Readable =
        UnixFileMode.UserRead
        | UnixFileMode.UserWrite
        | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead
        | UnixFileMode.GroupExecute;

    /// <summary>The location of an escrowed item, which is not in any point.</summary>
    public const string Safe = "safe-behind-the-picture";

    private readonly TestFolder _source = TestFolder.Create("keys");
    private readonly string _keyRecipient;

    private KeyStage(Stage stage) => (Stage, _keyRecipient) = (stage, stage.MakeKeys("escrow"));

    public Stage Stage { get; }

    private string Inventory => Stage.File("keys.yaml");

    private string Host => Stage.File("machines/one");

    /// <param name="further">An additional host with a bundle of the same name, <c>far</c>.</param>
    /// <param name="container">A container on this machine, for a bundle <c>rancher</c> that also names a missing container.</param>
    public static KeyStage Create(string? further = null, string? container = null)
    {
        var stage = new KeyStage(Stage.Create([]));
        stage.WriteSource();
        stage.Configure(further, container);
        File.WriteAllLines(
            stage.Inventory,
            [
                $"cluster: {Stage.Cluster}",
                "hosts:",
                $"  - {{name: one, address: 127.0.0.1, directory: {stage.Host}, roles: [master]}}",
                "keys:",
                container is null ? "  bundles: {pki: [one]}" : "  bundles: {rancher: [one]}",
            ]
        );
        return stage;
    }

    public string Source(string name) => _source.File(name);

    public void Identities(params string[] files) =>
        Stage.Configure(settings => settings with { Identity = string.Join(", ", files) });

    public Task<ProgramResult> RestoreAsync(CancellationToken cancellationToken) =>
        Stage.Restore("run", "latest", "--inventory", Inventory, "--yes", "--json").RunAsync(cancellationToken);

    /// <summary>Runs a preflight of the same host against the newest point.</summary>
    public Task<ProgramResult> PreflightAsync(CancellationToken cancellationToken) =>
        Stage.Restore("preflight", "--point", "latest", "--inventory", Inventory, "--json").RunAsync(cancellationToken);

    /// <summary>Makes every SSH login fail at once. A host that does not respond would be retried for more than a minute.</summary>
    public void RefuseLogins()
    {
        var ssh = Path.Combine(Directory.CreateDirectory(Stage.File("programs")).FullName, "ssh");
        File.WriteAllText(ssh, "#!/bin/sh\necho 'Host key verification failed.' >&2\nexit 255\n");
        File.SetUnixFileMode(ssh, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Stage.Environment["PATH"] = $"{Path.GetDirectoryName(ssh)}:{Environment.GetEnvironmentVariable("PATH")}";
    }

    /// <summary>Maps an old name to a new one in the inventory.</summary>
    public void Move(string old, string now) => File.AppendAllText(Inventory, $"  addresses: {{{old}: {now}}}\n");

    /// <summary>Path, mode and content of each captured file.</summary>
    public IReadOnlyList<string> Files() => Reported(_source.Path, _source.Path);

    /// <summary>Path, mode and content of each restored file.</summary>
    public IReadOnlyList<string> Restored()
    {
        var folder = $"{Host}/root{_source.Path}";
        return Directory.Exists(folder) ? Reported(folder, folder) : [];
    }

    /// <summary>The local path of a file on the restored host.</summary>
    public string OnHost(string path) => $"{Host}/root{path}";

    public void WriteExpiring(string name) => WriteCertificate(name, "old", days: 5);

    /// <summary>Writes a certificate for that host, which cannot be reissued here.</summary>
    public void WriteCertificate(string name, string host, int days = 365)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=old", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(days));
        File.WriteAllText(Source(name), certificate.ExportCertificatePem());
    }

    public async ValueTask DisposeAsync()
    {
        await Stage.DisposeAsync();
        _source.Dispose();
    }

    private void WriteSource()
    {
        _source.SubFolder("pki");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        var request = new CertificateRequest("CN=cluster", key, HashAlgorithmName.SHA256);
        using var authority = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(5));
        File.WriteAllText(Source("pki/ca.crt"), authority.ExportCertificatePem());
        File.WriteAllText(Source("pki/ca.key"), key.ExportPkcs8PrivateKeyPem());
        File.SetUnixFileMode(Source("pki/ca.key"), UnixFileMode.UserRead);
        File.WriteAllText(Source("a unit with blanks.service"), "[Service]\nExecStart=/usr/bin/true\n");
        File.CreateSymbolicLink(Source("pki/current.crt"), "ca.crt");
        File.SetUnixFileMode(Source("pki"), Readable);
    }

    private void Configure(string? further, string? container)
    {
        string[] lines =
        [
            $"recipients: [{_keyRecipient}]",
            "hosts:",
            "  - {name: here, kind: local}",
            .. further is null ? [] : new[] { $"  - {further}" },
            "bundles:",
            $"  pki: {{host: here, paths: [{Source("pki")}, {Source("pki/ca.key")}, \"{Source("*.service")}\"]}}",
            .. further is null ? [] : new[] { "  far: {host: far, paths: [/etc/hosts]}" },
            .. container is null ? [] : new[] { $"  rancher: {{host: here, containers: [{container}, gone]}}" },
            $"escrow: [{{what: the root key, where: {Safe}, proven: 2026-10-01, every: 3650d}}]",
        ];
        Stage.Configure(settings => settings with { Keys = lines });
    }

    private static IReadOnlyList<string> Reported(string folder, string root) =>
        [
            $"pki {File.GetUnixFileMode(Path.Combine(folder, "pki"))}",
            .. Directory
                .EnumerateFiles(folder, "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
                .Select(file =>
                    $"{file[root.Length..]} {File.GetUnixFileMode(file)} {File.ResolveLinkTarget(file, false)?.Name} {File.ReadAllText(file)}"
                ),
        ];
}
