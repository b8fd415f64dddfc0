using Dr.Testing;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests;

/// <summary>The key that k3s and RKE2 write is put into a real etcd and a real kine table; neither distribution runs here.</summary>
public sealed class ServerTokenTests : IDisposable
{
    // printf 'pass:word' | sha256sum | cut -c1-12
    private const string Key = "/bootstrap/ae1aa8be6984";
    private const string Missing = "keys.server-token-missing";
    private readonly ProgramFixture _fixture = new("server-token") { Clock = TimeProvider.System };

    [Fact]
    public async Task Check_warns_until_the_token_that_matches_the_bootstrap_key_is_captured()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1 });
        _fixture.Reconfigure("http://127.0.0.1:1", cluster.Endpoints[0]);
        Assert.Empty(await CodesAsync());

        await cluster.Gateway.PutAsync(Key, "encrypted");
        Assert.Equal([Missing], await CodesAsync());

        var keys =
            $"{{recipients: [{_fixture.Points.Identity.Recipient}], hosts: [{{name: here, kind: local}}], bundles: {{server: {{host: here, paths: [{_fixture.PathOf("token")}]}}}}}}";
        _fixture.Reconfigure("    recipients:", $"    keys: {keys}\n    recipients:");
        _fixture.WriteSecret("token", $"K10{new string('a', 64)}::server:another\n");
        Assert.Equal(["keys.server-token-wrong"], await CodesAsync());

        _fixture.WriteSecret("token", $"K10{new string('a', 64)}::server:pass:word\n");
        Assert.Empty(await CodesAsync());
    }

    [Fact, Slow]
    public async Task Check_finds_the_bootstrap_key_in_a_kine_table_and_accepts_escrow()
    {
        await using var server = await MariaDbServer.StartAsync();
        await server.ExecuteAsync(
            "CREATE DATABASE cattle; CREATE TABLE cattle.kine (id BIGINT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(630) CHARACTER SET ascii, deleted INT);"
                + "INSERT INTO cattle.kine (name, deleted) VALUES ('/bootstrap/old', 0), ('/bootstrap/old', 1)"
        );
        _fixture.Reconfigure(
            "etcd:\n      endpoints: [http://127.0.0.1:1]",
            $"mysql: {{host: {server.Address}, user: root, passwordFile: {server.Root.PasswordFile}}}"
        );
        Assert.Empty(await CodesAsync());

        await server.ExecuteAsync($"INSERT INTO cattle.kine (name, deleted) VALUES ('{Key}', 0)");
        Assert.Equal([Missing], await CodesAsync());

        _fixture.Reconfigure(
            "    recipients:",
            "    keys: {escrow: [{what: server token, where: a safe}]}\n    recipients:"
        );
        Assert.Empty(await CodesAsync());
    }

    public void Dispose() => _fixture.Dispose();

    private async Task<IEnumerable<string>> CodesAsync() =>
        (await _fixture.RunAsync(ServiceProgram.RunAsync, "check", "--json")).Json["findings"]!
            .AsArray()
            .Select(finding => $"{finding!["code"]}")
            .Where(code => code.StartsWith("keys.server-token", StringComparison.Ordinal));
}
