using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Restores;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>The password is read from the location in the inventory, must be private, and is never printed.</summary>
[Collection(nameof(DatabaseCollection))]
public sealed class DatabaseLoginTests(SharedMariaDb mariaDb) : IAsyncLifetime
{
    private readonly DatabaseFixture _fixture = new();
    private SqlServer _server = null!;
    private string _schema = "";
    private RestoreSource _source = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await mariaDb.GetAsync();
        _schema = await _server.CreateSchemaAsync(cancellationToken: Cancellation);
        await _server.ExecuteAsync("CREATE TABLE t (id INT PRIMARY KEY)", _schema, Cancellation);
        _source = await _fixture.CaptureAsync(_server, 1 << 20, _schema);
    }

    [Fact]
    public async Task A_wrong_password_is_an_error_that_does_not_show_it()
    {
        var account = await _server.CreateUserAsync($"wrong_{_schema}", ["ALL PRIVILEGES ON *.*"], Cancellation);
        const string wrong = "not-the-password-3f1c";
        await File.WriteAllTextAsync(account.PasswordFile, wrong, Cancellation);
        var inventory = _fixture.Inventory(_server, account: account);

        var error = await Assert.ThrowsAnyAsync<DrException>(() => _fixture.RunAsync(inventory, _source, Cancellation));
        var report = await _fixture.Restore.PreflightAsync(inventory, null, [], Cancellation);

        Assert.Contains("password", error.Hint, StringComparison.Ordinal);
        Assert.True(report.Refused);
        Assert.DoesNotContain(wrong, $"{error}{string.Join('\n', report.Findings)}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_file_that_others_can_read_is_refused()
    {
        var account = await _server.CreateUserAsync($"open_{_schema}", ["ALL PRIVILEGES ON *.*"], Cancellation);
        File.SetUnixFileMode(account.PasswordFile, (UnixFileMode)0x1A4); // 0644

        var error = await Assert.ThrowsAsync<KeyException>(() =>
            _fixture.RunAsync(_fixture.Inventory(_server, account: account), _source, Cancellation)
        );

        Assert.Contains("chmod 600", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_password_can_be_read_from_the_environment()
    {
        const string variable = "DR_TEST_DATABASE_PASSWORD";
        string[] lines = [$"host: {_server.Address}", $"user: {_server.Root.User}", $"passwordVariable: {variable}"];
        // as they appear under `mysql` in dr.yaml and in an inventory
        var captured = YamlFile.Parse(string.Join('\n', lines), _fixture.File("dr.yaml"), "", MySqlOptions.Bind);
        var inventory = InventoryFile.Parse(
            $"cluster: production\nmysql: {{ {string.Join(", ", lines)} }}",
            _fixture.File("inventory.yaml")
        );

        var unset = await Assert.ThrowsAsync<KeyException>(() =>
            _fixture.Restore.PreflightAsync(inventory, null, [], Cancellation)
        );
        Environment.SetEnvironmentVariable(variable, _server.Root.Password);
        var report = await _fixture.Restore.PreflightAsync(inventory, null, [], Cancellation);
        var dialer = new MySqlDialer(captured.Connection, Environment.GetEnvironmentVariable);
        await using var session = await dialer.OpenAsync(Cancellation);

        Assert.Contains(variable, unset.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(report.Findings, finding => finding.Code == "mysql.unreachable");
        var account = await session.ValueAsync("SELECT CURRENT_USER()", "ask who this is", Cancellation);
        Assert.StartsWith($"{_server.Root.User}@", account, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }
}
