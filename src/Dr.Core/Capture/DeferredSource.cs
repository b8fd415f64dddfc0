namespace Dr.Capture;

/// <summary>A source that is set up when its capture begins, so that a wrong setting fails this source only.</summary>
public sealed class DeferredSource(string name, Func<ISource> create) : ISource
{
    public string Name => name;

    public Task<ICapture> BeginAsync(CancellationToken cancellationToken) => create().BeginAsync(cancellationToken);
}
