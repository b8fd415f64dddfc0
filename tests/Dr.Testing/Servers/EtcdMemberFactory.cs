namespace Dr.Testing.Servers;

/// <summary>Names, addresses and flags of a cluster's members.</summary>
internal sealed class EtcdMemberFactory(EtcdClusterOptions options, TestFolder folder, LoopbackSubnet subnet)
{
    private const int MaxMembers = 9;
    private readonly string _token = $"dr-test-{subnet.Address(1)}";

    public TestCertificates? Certificates { get; } =
        options.Tls
            ? TestCertificates.Create(
                folder.SubFolder("tls"),
                ["127.0.0.1", .. Enumerable.Range(1, MaxMembers).Select(subnet.Address)]
            )
            : null;

    public EtcdMember Member(int index)
    {
        var name = $"etcd{index + 1}";
        return new EtcdMember(
            name,
            subnet.Address(index + 1),
            options.Tls ? "https" : "http",
            Path.Combine(folder.SubFolder(name), "data")
        );
    }

    public ProcessRunner Runner(EtcdMember member, IReadOnlyList<EtcdMember> all, string state) =>
        new(
            options.Version.Binary("etcd"),
            [.. Flags(member, all, state)],
            Path.GetDirectoryName(member.DataDirectory)!
        );

    private IEnumerable<string> Flags(EtcdMember member, IReadOnlyList<EtcdMember> all, string state)
    {
        IEnumerable<string> own =
        [
            $"--name={member.Name}",
            $"--data-dir={member.DataDirectory}",
            $"--listen-client-urls={member.Endpoint}",
            $"--advertise-client-urls={member.Endpoint}",
            $"--listen-peer-urls={member.PeerUrl}",
            $"--initial-advertise-peer-urls={member.PeerUrl}",
            $"--initial-cluster={string.Join(',', all.Select(peer => $"{peer.Name}={peer.PeerUrl}"))}",
            $"--initial-cluster-state={state}",
            $"--initial-cluster-token={_token}",
            "--logger=zap",
            // The page cache survives a kill. tmpfs would be slower, because it has to allocate each 64 MB WAL file.
            "--unsafe-no-fsync",
        ];
        // why: these tests need no strong password hashes, and the default cost slows every call
        string[] cheapPasswords = options.Authentication ? ["--bcrypt-cost=4"] : [];
        var extra = options.ExtraFlags.Select(flag =>
            flag.Replace("ADDRESS", member.Address, StringComparison.Ordinal)
        );
        return own.Concat(cheapPasswords).Concat(TlsFlags()).Concat(extra);
    }

    private string[] TlsFlags() =>
        Certificates is not { } files
            ? []
            :
            [
                "--client-cert-auth",
                "--peer-client-cert-auth",
                $"--trusted-ca-file={files.AuthorityFile}",
                $"--cert-file={files.ServerCertificateFile}",
                $"--key-file={files.ServerKeyFile}",
                $"--peer-trusted-ca-file={files.AuthorityFile}",
                $"--peer-cert-file={files.ServerCertificateFile}",
                $"--peer-key-file={files.ServerKeyFile}",
            ];
}
