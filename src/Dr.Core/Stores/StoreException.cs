using Dr.Errors;

namespace Dr.Stores;

/// <summary>A store could not do what was asked.</summary>
public sealed class StoreException(StoreErrorKind kind, string message, string hint, Exception? innerException = null)
    : DrException(ErrorCode.Failed, message, hint, innerException)
{
    public StoreErrorKind Kind { get; } = kind;

    /// <summary>The retry delay that the store requested, if any.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The object must be retrieved from an archive before it can be read.</summary>
    public bool IsArchived { get; init; }

    /// <summary>Whether trying again later can help.</summary>
    public bool IsTransient => Kind == StoreErrorKind.Unavailable;
}
