namespace Dr.Capture;

/// <summary>A source that has failed before the point began.</summary>
public sealed class UnavailableSource(string name, Exception failure) : ISource
{
    public string Name => name;

    public Task<ICapture> BeginAsync(CancellationToken cancellationToken) => Task.FromException<ICapture>(failure);
}
