using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Runs restic on this machine, on one repository. It leaves no file.</summary>
internal sealed class LocalRestic(VolumeTools tools, string program, ResticFiles files, string password)
{
    // Callers have deadlines of their own, and restic gives up on a request after 15 minutes.
    private static readonly TimeSpan s_timeout = TimeSpan.FromDays(2);

    private ResticReader? _reader;

    public ResticFiles Files => files;

    public string Password => password;

    public string Program => program;

    /// <summary>A folder in which several runs share restic's cache, and which the caller removes; null for a new one for each run.</summary>
    /// <remarks>Without a cache, restic makes one request for each directory.</remarks>
    public string? Cache { get; init; }

    /// <inheritdoc cref="GatewayRights.Reads"/>
    public IPackReads? Reads { get; init; }

    /// <inheritdoc cref="ResticReader.OpenAsync"/>
    public async Task<ResticReader> ReaderAsync(CancellationToken cancellationToken) =>
        _reader ??= await ResticReader.OpenAsync(this, tools.Random, cancellationToken);

    /// <summary>Runs a command that only reads.</summary>
    /// <param name="output">Takes standard output; null to return it.</param>
    /// <exception cref="DrException">The store failed.</exception>
    public Task<HostResult> ReadAsync(
        IReadOnlyList<string> arguments,
        Stream? output,
        CancellationToken cancellationToken
    ) => RunAsync(GatewayRights.Read with { Reads = Reads }, ["--no-lock", .. arguments], output, cancellationToken);

    /// <exception cref="DrException">The store failed.</exception>
    public Task<HostResult> WriteAsync(
        GatewayRights rights,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    ) => RunAsync(rights, arguments, null, cancellationToken);

    /// <param name="attempt">For the message: <c>list shop/data</c>.</param>
    public DrException Failure(string attempt, HostResult result) =>
        new(
            ErrorCode.Failed,
            $"cannot {attempt} in {files.Description}: {ResticOutput.Reason(result)}",
            "if a prune was running, try again; otherwise follow \"Repair the repository\" in docs/reference/volumes.md"
        );

    private async Task<HostResult> RunAsync(
        GatewayRights rights,
        IReadOnlyList<string> arguments,
        Stream? output,
        CancellationToken cancellationToken
    )
    {
        // A backup only runs cat, and so needs no temporary space.
        if (arguments is [_, "cat", ..])
        {
            return await RunProcessAsync(rights, ["--no-cache", .. arguments], output, cancellationToken);
        }

        var temporary = Cache is null ? Directory.CreateTempSubdirectory("dr-restic-") : null;
        try
        {
            return await RunProcessAsync(
                rights,
                [$"--cache-dir={Cache ?? temporary!.FullName}", .. arguments],
                output,
                cancellationToken
            );
        }
        finally
        {
            temporary?.Delete(recursive: true);
        }
    }

    private async Task<HostResult> RunProcessAsync(
        GatewayRights rights,
        IReadOnlyList<string> arguments,
        Stream? output,
        CancellationToken cancellationToken
    )
    {
        await using var gateway = new ResticGateway(files, rights, tools.Random);
        // The user's own settings for restic must not select another repository or password.
        var variables = Environment
            .GetEnvironmentVariables()
            .Keys.Cast<string>()
            .Where(name => name.StartsWith("RESTIC_", StringComparison.Ordinal))
            .ToDictionary(name => name, _ => "");
        variables["RESTIC_REPOSITORY"] = ResticGateway.UrlOf(gateway.Port);
        variables["RESTIC_PASSWORD"] = password;
        variables["RESTIC_REST_USERNAME"] = ResticGateway.User;
        variables["RESTIC_REST_PASSWORD"] = gateway.Token;
        var child = new ChildProcess([program, "--quiet", .. arguments], tools.Clock)
        {
            Timeout = s_timeout,
            Variables = variables,
            OutputLimit = NodeRestic.OutputLimit,
            Output = output,
        };
        var result = await child.RunAsync(cancellationToken);
        gateway.ThrowIfFailed();
        return result
            ?? throw new DrException(
                ErrorCode.Failed,
                $"restic did not finish in {files.Description} within {HumanText.Duration(s_timeout)}",
                "check the speed of the store"
            );
    }
}
