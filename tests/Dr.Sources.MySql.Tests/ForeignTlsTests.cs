using Dr.Sources.MySql.Client;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>
/// Older builds of MySQL 5.7 offer at most TLS 1.1, which current clients do not support. A server with no cipher in common behaves the
/// same way.
/// </summary>
[Slow]
public sealed class ForeignTlsTests
{
    private const string Foreign =
        "SET GLOBAL tls_version = 'TLSv1.3', GLOBAL tls_ciphersuites = 'TLS_AES_128_CCM_SHA256'; ALTER INSTANCE RELOAD TLS";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Unsupported_TLS_falls_back_to_plaintext_unless_verification_is_required()
    {
        await using var server = await MySqlServer.StartAsync(MySqlVersion.V84, cancellationToken: Cancellation);
        await server.ExecuteAsync(Foreign, null, Cancellation);
        await using var proxy = FaultProxy.Before(server.Address, SqlServer.Port);
        // why in capitals: any host name other than localhost is treated as a remote machine
        var across = DumpFixture.Connection(server) with
        {
            Host = "LOCALHOST",
            Port = proxy.Port,
        };
        var tls = new MySqlTlsOptions(Path.Combine(server.Folder, "data", "ca.pem"), VerifyName: false);

        await using var session = await new MySqlDialer(across, _ => null).OpenAsync(Cancellation);
        var refused = await Assert.ThrowsAsync<DatabaseException>(() =>
            new MySqlDialer(across with { Tls = tls }, _ => null).OpenAsync(Cancellation)
        );

        Assert.Equal(
            "",
            (await session.FirstAsync("SHOW STATUS LIKE 'Ssl_cipher'", "ask how", Cancellation))?["Value"]
        );
        Assert.Contains("TLS 1.2", refused.Hint, StringComparison.Ordinal);
    }
}
