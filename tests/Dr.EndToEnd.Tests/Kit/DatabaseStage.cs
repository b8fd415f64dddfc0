using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>An installation that protects one schema of a database server and nothing else.</summary>
internal sealed class DatabaseStage : IAsyncDisposable
{
    private DatabaseStage(Stage stage, SqlServer source, string schema) =>
        (Stage, Source, Schema) = (stage, source, schema);

    public Stage Stage { get; }

    public SqlServer Source { get; }

    public string Schema { get; }

    /// <summary>Takes an account (root by default) and extra lines below <c>mysql:</c>.</summary>
    public static DatabaseStage Create(
        SqlServer source,
        string schema,
        SqlAccount? account = null,
        params string[] more
    )
    {
        var stage = Stage.Create([]);
        stage.Configure(settings =>
            settings with
            {
                MySql = [.. Access(source, account ?? source.Root), $"schemas: [\"{schema}\"]", .. more],
            }
        );
        stage.Machines.HasHosts = false;
        return new DatabaseStage(stage, source, schema);
    }

    /// <summary>Sets the source of the next backup: the same server through another address or account.</summary>
    public void Read(string host, SqlAccount account, int port = SqlServer.Port) =>
        Stage.Configure(settings =>
            settings with
            {
                MySql =
                [
                    $"host: {host}",
                    $"port: {port}",
                    .. settings.MySql.Where(line =>
                        !line.StartsWith("host:")
                        && !line.StartsWith("port:")
                        && !line.StartsWith("user:")
                        && !line.StartsWith("passwordFile:")
                    ),
                    $"user: {account.User}",
                    $"passwordFile: {account.PasswordFile}",
                ],
            }
        );

    /// <summary>Sets the target of the next restore: a server and, optionally, another schema name.</summary>
    public void Aim(SqlServer target, string? name = null, params string[] more) =>
        Aim(target, target.Root, name, more);

    public void Aim(SqlServer target, SqlAccount account, string? name = null, params string[] more)
    {
        string[] renamed = name is null ? [] : [$"schemas: {{ \"{Schema}\": \"{name}\" }}"];
        Stage.Machines.Database = [.. Access(target, account), .. renamed, .. more];
        Stage.Machines.Write();
    }

    /// <summary>Backs up, restores to the target, and asserts that both succeed.</summary>
    public async Task RoundTripAsync(SqlServer target, string name, CancellationToken cancellationToken)
    {
        (await Stage.BackUpAsync(cancellationToken)).AssertExitCode(0);
        Aim(target, name);
        (await Stage.RunOf().RunAsync(cancellationToken)).AssertExitCode(0);
    }

    /// <summary>Creates another installation with the same keys and a copy of the store.</summary>
    public DatabaseStage Copy()
    {
        var copy = new DatabaseStage(Stage.Copy(), Source, Schema);
        copy.Stage.Machines.HasHosts = false;
        return copy;
    }

    public ValueTask DisposeAsync() => Stage.DisposeAsync();

    /// <summary>The lines for a server and an account in dr.yaml or an inventory.</summary>
    public static string[] Access(SqlServer server, SqlAccount account) =>
        [$"host: {server.Address}", $"user: {account.User}", $"passwordFile: {account.PasswordFile}"];
}
