using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Dr.Testing.Servers;

/// <summary>
/// A fault between a client and its server, active until it is used up or cleared. Byte counts start when the fault is added and are summed
/// over all connections.
/// </summary>
public sealed class ProxyFault
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _cleared = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string _description;
    private long _remaining;
    private int _timesLeft;
    private int _exercised;

    private ProxyFault(ProxyFaultKind kind, ProxyDirection direction, long amount, int times, string description)
    {
        Kind = kind;
        Direction = direction;
        Amount = amount;
        _remaining = amount;
        _timesLeft = times;
        _description = description;
    }

    /// <summary>How many times the fault has triggered.</summary>
    public int Exercised => Volatile.Read(ref _exercised);

    internal ProxyFaultKind Kind { get; }

    /// <summary>Whether the fault triggers at a byte offset.</summary>
    internal bool IsAtAByte => Kind is ProxyFaultKind.Cut or ProxyFaultKind.Stall or ProxyFaultKind.Flip;

    internal ProxyDirection Direction { get; }

    /// <summary>Bytes, or bytes per second for a throttle.</summary>
    internal long Amount { get; }

    internal HttpStatusCode Status { get; private init; }

    internal TimeSpan? RetryAfter { get; private init; }

    internal string Body { get; private init; } = "";

    internal Regex? Pattern { get; private init; }

    internal Func<ProxyRequest, bool> Matches { get; private init; } = _ => true;

    internal Task Cleared => _cleared.Task;

    /// <summary>Breaks the connection (end, then reset) that carries byte number <paramref name="bytes"/> + 1; that byte does not arrive.</summary>
    public static ProxyFault CutAfter(long bytes, ProxyDirection direction, int times = 1) =>
        new(ProxyFaultKind.Cut, direction, bytes, times, $"cut after {bytes} bytes {direction}");

    /// <summary>Holds the connection that carries byte number <paramref name="bytes"/> + 1, open and silent, until cleared.</summary>
    public static ProxyFault StallAfter(long bytes, ProxyDirection direction, int times = 1) =>
        new(ProxyFaultKind.Stall, direction, bytes, times, $"stall after {bytes} bytes {direction}");

    /// <summary>Flips one bit of byte number <paramref name="bytes"/> + 1, which simulates bit rot.</summary>
    public static ProxyFault FlipAfter(long bytes, ProxyDirection direction) =>
        new(ProxyFaultKind.Flip, direction, bytes, 1, $"flip after {bytes} bytes {direction}");

    /// <summary>Replaces text in responses. The length must stay the same, and the text must arrive in one piece.</summary>
    public static ProxyFault Replace(string pattern, string replacement) =>
        new(ProxyFaultKind.Replace, ProxyDirection.FromServer, 0, int.MaxValue, $"replace {pattern}")
        {
            Pattern = new Regex(pattern),
            Body = replacement,
        };

    /// <summary>Limits each connection to the given bytes per second.</summary>
    public static ProxyFault Throttle(long bytesPerSecond, ProxyDirection direction) =>
        new(ProxyFaultKind.Throttle, direction, bytesPerSecond, int.MaxValue, $"{bytesPerSecond} bytes/s {direction}");

    /// <summary>Resets each connection right after it was accepted.</summary>
    public static ProxyFault Reset(int times = int.MaxValue) =>
        new(ProxyFaultKind.Reset, ProxyDirection.ToServer, 0, times, "reset of new connections");

    /// <summary>
    /// Responds to the next <paramref name="times"/> requests that match <paramref name="when"/>, without forwarding them to the server.
    /// Requires <c>FaultProxy.BeforeHttp</c>.
    /// </summary>
    public static ProxyFault Answer(
        HttpStatusCode status,
        int times = 1,
        TimeSpan? retryAfter = null,
        Func<ProxyRequest, bool>? when = null,
        string body = ""
    )
    {
        var description = string.Create(CultureInfo.InvariantCulture, $"answer {(int)status}");
        return new ProxyFault(ProxyFaultKind.Answer, ProxyDirection.ToServer, 0, times, description)
        {
            Status = status,
            RetryAfter = retryAfter,
            Body = body,
            Matches = when ?? (_ => true),
        };
    }

    public override string ToString() => _description;

    /// <summary>How many of these bytes may pass, and whether the fault triggers after them.</summary>
    internal (int Allowed, bool Happens) Count(int bytes)
    {
        lock (_lock)
        {
            if (_timesLeft == 0)
            {
                return (bytes, false);
            }

            if (_remaining >= bytes)
            {
                _remaining -= bytes;
                return (bytes, false);
            }

            var allowed = (int)_remaining;
            _remaining = Amount;
            Use();
            return (allowed, true);
        }
    }

    /// <summary>Consumes one of the remaining triggers, if any.</summary>
    internal bool TryUse()
    {
        lock (_lock)
        {
            if (_timesLeft == 0)
            {
                return false;
            }

            Use();
            return true;
        }
    }

    internal void Clear()
    {
        lock (_lock)
        {
            _timesLeft = 0;
        }

        _cleared.TrySetResult();
    }

    private void Use()
    {
        _exercised++;
        _timesLeft -= _timesLeft == int.MaxValue ? 0 : 1;
    }
}
