using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Redis;

/// <summary>Sends commands to a running server, with the client of its container.</summary>
/// <remarks>Its methods throw a <see cref="HostException"/> or a <see cref="SourceUnavailableException"/>.</remarks>
internal sealed class RedisClient(
    ServerProcess process,
    IReadOnlyDictionary<string, string> environment,
    RedisStartup startup
)
{
    /// <summary>Ends each hint.</summary>
    public const string Alternatives =
        "or set `appendonly yes`; if its data is disposable, list the volume under volumes.ignoreDatabases in dr.yaml";

    private const string DefaultUser = "default";
    private const int NoClient = 127;
    private const int MaxAttempts = 12;

    private static readonly string s_client = EmbeddedScript.Read(typeof(RedisClient), "client.sh");

    private static readonly ServerCredentials.Convention[] s_conventions =
    [
        new(["REDIS_USERNAME", "VALKEY_USERNAME"], ["REDISCLI_AUTH", "VALKEYCLI_AUTH"]),
        new(["REDIS_USERNAME"], ["REDIS_PASSWORD"]),
        new(["VALKEY_USERNAME"], ["VALKEY_PASSWORD"]),
    ];

    private (string Name, string? Value)[] _endpoint = [];
    private ServerAccount _account = new(DefaultUser, null);

    /// <summary>Finds an endpoint and an account that work.</summary>
    public async Task<RedisStatus> LogInAsync(CancellationToken cancellationToken)
    {
        var open = await process.ListOpenFilesAsync(cancellationToken);
        foreach (var endpoint in EndpointsOf(open).Take(MaxAttempts))
        {
            _endpoint = endpoint;
            var reply = await SendAsync("INFO", [""], cancellationToken);
            if (new RedisStatus(reply) is { IsValid: true } info)
            {
                return info;
            }

            if (reply.Split(' ')[0] is "NOAUTH" or "NOPERM")
            {
                return await AuthenticateAsync(cancellationToken);
            }
        }

        throw new SourceUnavailableException(
            "its server answers INFO on none of its sockets and ports",
            $"allow INFO and give it a `unixsocket`, {Alternatives}"
        );
    }

    public async Task<RedisStatus> ReadInfoAsync(CancellationToken cancellationToken) =>
        new RedisStatus(await SendAsync("INFO", [""], cancellationToken)) is { IsValid: true } info
            ? info
            : throw new SourceUnavailableException(
                "its server no longer answers INFO",
                "read the log of its pod, then run the backup again"
            );

    /// <summary>Sends a command once with each of some argument lists.</summary>
    /// <returns>The replies, with one line for each value. An error may repeat the secret name of a command, so no message may quote it.</returns>
    public async Task<string> SendAsync(
        string command,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken
    )
    {
        var lines = arguments.Select(words => $"\"{startup.NameOf(command)}\" {words}");
        var variables = process.Variables(
            environment,
            [
                .. _endpoint,
                ("user", _account.User == DefaultUser ? null : _account.User),
                ("REDISCLI_AUTH", _account.Password),
                ("commands", string.Join('\n', lines)),
            ]
        );
        var result = await process.RunAsync(s_client, variables, cancellationToken);
        return result.ExitCode != NoClient
            ? result.Output
            : throw new SourceUnavailableException(
                "its image lacks sh, or has neither redis-cli nor valkey-cli",
                $"use an image with these programs, {Alternatives}"
            );
    }

    private async Task<RedisStatus> AuthenticateAsync(CancellationToken cancellationToken)
    {
        var ofVariables = await new ServerCredentials(process, environment).ReadAsync(
            s_conventions,
            [DefaultUser],
            cancellationToken
        );
        var accounts = ofVariables
            .Union(startup.Passwords().Select(password => new ServerAccount(DefaultUser, password)))
            .Where(account => account.Password is not null);
        foreach (var account in accounts.Take(MaxAttempts))
        {
            _account = account;
            if (new RedisStatus(await SendAsync("INFO", [""], cancellationToken)) is { IsValid: true } info)
            {
                return info;
            }
        }

        throw new SourceUnavailableException(
            "its server accepts no password that Dr has found in its container",
            $"give the container the variable REDISCLI_AUTH or REDISCLI_AUTH_FILE, {Alternatives}"
        );
    }

    private IEnumerable<(string, string?)[]> EndpointsOf(OpenFiles open)
    {
        foreach (var socket in open.Sockets)
        {
            yield return [("socket", socket)];
        }

        foreach (var port in open.Ports)
        {
            (string, string?)[] plain = [("address", port.Address), ("port", $"{port.Number}")];
            yield return plain;
            yield return [.. plain, ("tls", "yes"), ("certificate", TlsFile("CERT")), ("key", TlsFile("KEY"))];
        }
    }

    // The files with which the server connects to its own primary.
    private string? TlsFile(string kind) =>
        startup.ValueOf($"tls-client-{kind}-file")
        ?? startup.ValueOf($"tls-{kind}-file")
        ?? environment.GetValueOrDefault($"REDIS_TLS_{kind}_FILE")
        ?? environment.GetValueOrDefault($"VALKEY_TLS_{kind}_FILE");
}
