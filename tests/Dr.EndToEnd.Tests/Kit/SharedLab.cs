using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>One lab of five machines for all tests, booted on first use.</summary>
public sealed class SharedLab : IAsyncDisposable
{
    private readonly Lazy<Task<Lab>> _lab = new(BootAsync);

    public Task<Lab> GetAsync() => _lab.Value;

    /// <summary>Waits until a machine accepts non-root logins, which is one of the last steps of its boot.</summary>
    internal static Task AwaitBootAsync(Lab lab, string node, CancellationToken cancellationToken) =>
        Waiting.UntilAsync(
            $"{node} lets everybody in",
            Waiting.WaitTimeout,
            _ => Task.FromResult(!File.Exists($"/proc/{lab.FirstProcess(node)}/root/run/nologin")),
            cancellationToken
        );

    public async ValueTask DisposeAsync()
    {
        if (_lab is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
        {
            await (await _lab.Value).DisposeAsync();
        }
    }

    private static async Task<Lab> BootAsync()
    {
        var lab = await Lab.UpAsync(CancellationToken.None);
        await Task.WhenAll(Lab.Nodes.Select(node => AwaitBootAsync(lab, node, CancellationToken.None)));
        return lab;
    }
}
