using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>The servers on node6 of the lab: Rancher's database in MariaDB, and HAProxy with the configuration that Dr ships.</summary>
internal sealed class LabServers : IAsyncDisposable
{
    /// <summary>The folder with all that the load balancer needs.</summary>
    public const string Balancer = "/etc/haproxy";

    /// <summary>The password of the database account.</summary>
    public const string Password = "of-the-lab-alone";

    private static readonly string s_fillScript = File.ReadAllText(
        Path.Combine(Lab.Root, "tests/Dr.EndToEnd.Tests/Kit/fill-rancher-database.sh")
    );

    private readonly TestFolder _folder = TestFolder.Create("servers");
    private readonly TestCertificates _certificates;
    private readonly Lab _lab;

    private LabServers(Lab lab)
    {
        _lab = lab;
        _certificates = TestCertificates.Create(_folder.Path, ["rancher.example", "app.example"]);
        File.WriteAllText(PasswordFile, Password);
        File.SetUnixFileMode(PasswordFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>The lines below <c>mysql:</c> of dr.yaml.</summary>
    public string[] Access => [.. Place, "schemas: [cattle]"];

    /// <summary>The inventory sections for these servers.</summary>
    public IReadOnlyList<string> Sections =>
        [
            "mysql:",
            .. Place.Select(line => $"  {line}"),
            "  rancherNodes: 1",
            "loadBalancer:",
            .. LoadBalancerStage
                .Lines(_certificates.AuthorityFile, "1s")
                .Select(line => line.Replace("node3", Lab.Servers, StringComparison.Ordinal)),
        ];

    /// <summary>The section of an inventory that rehearses a restore into the same database server.</summary>
    public IReadOnlyList<string> Rehearsal =>
        [
            "mysql:",
            .. Place.Select(line => $"  {line}"),
            $"  hostRegistrationUrl: http://{Lab.Address(Lab.Servers)}:8080",
        ];

    private string PasswordFile => _folder.File("password");

    private string[] Place => [$"host: {Lab.Address(Lab.Servers)}", "user: dr", $"passwordFile: {PasswordFile}"];

    public static async Task<LabServers> StartAsync(Lab lab, CancellationToken cancellationToken)
    {
        var servers = new LabServers(lab);
        await servers.LoseDatabaseAsync(cancellationToken);
        await servers.ShellAsync(s_fillScript, cancellationToken);
        var pem = string.Join(
            '\n',
            await File.ReadAllTextAsync(servers._certificates.ServerCertificateFile, cancellationToken),
            await File.ReadAllTextAsync(servers._certificates.ServerKeyFile, cancellationToken)
        );
        await servers.PutAsync($"{Balancer}/certs/site.pem", pem, cancellationToken);
        await servers.PutAsync(
            $"{Balancer}/haproxy.cfg",
            // why: Rancher runs on the same machine as its database here
            LoadBalancerStage.Configured(
                LoadBalancerStage.Quick,
                ($"node3 {Lab.Address("node3")}", $"{Lab.Servers} {Lab.Address(Lab.Servers)}")
            ),
            cancellationToken
        );
        return servers;
    }

    /// <summary>That machine as an entry of <c>hosts</c>.</summary>
    public string Host(string more = "") =>
        $"{{name: {Lab.Servers}, address: {Lab.Address(Lab.Servers)}, {more}ssh: {{hostKey: {_lab.HostKey(Lab.Servers)}, user: root, identityFile: {_lab.IdentityFile}}}}}";

    /// <summary>The server's own checksums of Rancher's database.</summary>
    public Task<string> RowsAsync(CancellationToken cancellationToken) =>
        ShellAsync("mariadb -e 'CHECKSUM TABLE cattle.account, cattle.host, cattle.data EXTENDED'", cancellationToken);

    /// <summary>Waits until the load balancer routes to a Rancher that is ready.</summary>
    public Task LeadToRancherAsync(CancellationToken cancellationToken)
    {
        var ask = _lab.Inside([
            "curl",
            "--silent",
            "--noproxy",
            "*",
            "--cacert",
            _certificates.AuthorityFile,
            "--resolve",
            $"rancher.example:443:{Lab.Address(Lab.Servers)}",
            "https://rancher.example/ping",
        ]);
        return Waiting.UntilAsync(
            "Rancher answers behind the load balancer",
            Waiting.WaitTimeout,
            async token =>
                (await StockTools.RunAsync(ask[0], ask.Skip(1), cancellationToken: token)).Output == "pong\n",
            cancellationToken
        );
    }

    /// <summary>Simulates a replacement machine: a database server without schemas, and a load balancer without configuration.</summary>
    public async Task BurnAsync(CancellationToken cancellationToken)
    {
        await ShellAsync(
            $"systemctl disable -q --now haproxy; rm -rf {Balancer}/certs {Balancer}/haproxy.cfg",
            cancellationToken
        );
        await LoseDatabaseAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await ShellAsync(
            $"systemctl disable -q --now haproxy mariadb; rm -rf {Balancer}/certs",
            CancellationToken.None
        );
        _folder.Dispose();
    }

    /// <summary>Starts the database server, which does not start at boot.</summary>
    public Task StartDatabaseAsync(CancellationToken cancellationToken) =>
        ShellAsync("systemctl start mariadb", cancellationToken);

    /// <summary>Replaces the database server with a new one that has no schemas.</summary>
    public Task LoseDatabaseAsync(CancellationToken cancellationToken)
    {
        const string Script = $"""
            set -e; systemctl start mariadb
            mariadb <<'END'
            DROP DATABASE IF EXISTS cattle;
            CREATE USER IF NOT EXISTS dr@'%' IDENTIFIED BY '{Password}';
            GRANT ALL PRIVILEGES ON *.* TO dr@'%' WITH GRANT OPTION;
            END
            """;
        return ShellAsync(Script, cancellationToken);
    }

    private async Task PutAsync(string path, string text, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
        await _lab.Host(Lab.Servers).PutAsync(path, content, cancellationToken);
    }

    private async Task<string> ShellAsync(string script, CancellationToken cancellationToken)
    {
        var result = await _lab.Host(Lab.Servers)
            .RunAsync(HostCommand.Shell(script) with { Timeout = Waiting.WaitTimeout }, cancellationToken);
        Assert.True(result.Succeeded, result.Error);
        return result.Output;
    }
}
