using Dr.Stores;

namespace Dr.Testing.Conformance;

/// <summary>Ends only when all writers have reached the end of their streams, so each checks for the key before any creates it.</summary>
internal sealed class MeetingStream(byte[] content, Meeting meeting) : ForwardReadStream
{
    private readonly MemoryStream _inner = new(content);
    private bool _came;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_inner.Position == _inner.Length && !_came)
        {
            _came = true;
            await meeting.ComeAsync().WaitAsync(cancellationToken);
        }

        return await _inner.ReadAsync(buffer, cancellationToken);
    }
}

/// <summary>A barrier that opens when the expected number of participants has arrived.</summary>
internal sealed class Meeting(int expected)
{
    private readonly TaskCompletionSource _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _missing = expected;

    public Task ComeAsync()
    {
        if (Interlocked.Decrement(ref _missing) == 0)
        {
            _complete.SetResult();
        }

        return _complete.Task;
    }
}
