using Dr.Capture;
using Dr.Errors;

namespace Dr.Testing.Points;

/// <summary>A source that cannot be captured.</summary>
public sealed class FailingSource(string name, Exception? failure = null) : ISource
{
    public string Name => name;

    public Task<ICapture> BeginAsync(CancellationToken cancellationToken) =>
        throw failure ?? new SourceUnavailableException($"cannot reach {name}", "start it");
}
