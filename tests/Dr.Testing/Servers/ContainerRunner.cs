using System.Net;
using System.Text;
using Docker.DotNet;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Containers;

namespace Dr.Testing.Servers;

/// <summary>Runs a server in a container. Its data is in a host folder and outlives the container.</summary>
internal sealed class ContainerRunner(DockerClient client, IContainer container) : IAsyncDisposable
{
    private bool _created;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await container.StartAsync(cancellationToken);
        }
        finally
        {
            // why: a container that was never created has no id, and the failed removal would hide the original error
            _created = container.State != TestcontainersStates.Undefined;
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => container.StopAsync(cancellationToken);

    public Task KillAsync(CancellationToken cancellationToken) =>
        client.Containers.KillContainerAsync(
            container.Id,
            new ContainerKillParameters { Signal = "SIGKILL" },
            cancellationToken
        );

    /// <summary>Whether the container has exited, so that callers can stop waiting for it.</summary>
    public async Task<bool> HasEndedAsync(CancellationToken cancellationToken) =>
        (await client.Containers.InspectContainerAsync(container.Id, cancellationToken)).State is { Running: false };

    public Task PauseAsync(CancellationToken cancellationToken) => container.PauseAsync(cancellationToken);

    public Task UnpauseAsync(CancellationToken cancellationToken) => container.UnpauseAsync(cancellationToken);

    public async Task<string> LogAsync(CancellationToken cancellationToken)
    {
        var (output, error) = await container.GetLogsAsync(ct: cancellationToken);
        return string.Join('\n', $"{output}\n{error}".Split('\n').TakeLast(20));
    }

    /// <summary>Runs a command in the container, and throws on failure.</summary>
    public async Task ExecAsync(IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        (await RunAsync(command, cancellationToken)).Succeeded();

    /// <summary>Runs a command in the container and returns its result, even on failure.</summary>
    public async Task<ToolResult> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        var result = await container.ExecAsync([.. command], cancellationToken);
        return new ToolResult(
            string.Join(' ', command),
            (int)(result.ExitCode ?? -1),
            Encoding.UTF8.GetBytes(result.Stdout),
            result.Stderr
        );
    }

    public async ValueTask DisposeAsync()
    {
        if (_created)
        {
            _created = false;
            await RemoveAsync(client, container.Id);
        }
    }

    public static async Task RemoveAsync(DockerClient client, string id)
    {
        try
        {
            await client.Containers.RemoveContainerAsync(
                id,
                new ContainerRemoveParameters { Force = true, RemoveVolumes = true }
            );
        }
        catch (DockerApiException gone) when (gone.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // why: another test process is sweeping at the same time
        }
    }
}
