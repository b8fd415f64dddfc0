using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Logging;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Alerts;

/// <summary>Sends due notifications to each channel. A failing channel is retried later and reported through the others.</summary>
internal sealed class AlertSender(
    IReadOnlyList<IAlertChannel> channels,
    IHeartbeat? heartbeat,
    AlertTracker book,
    TimeProvider clock,
    ILogger logger
)
{
    public const string HeartbeatName = "heartbeat";

    // Not a valid cluster name, so it cannot collide with one.
    private const string Source = "(channels)";

    private const string OverloadedHint = "check whether the server is overloaded";

    // Mail servers that check the sender can take ten seconds or more.
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    // Idle channels are probed, so that a broken one can be fixed before it is needed.
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<string, ChannelHealth> _health = new();

    /// <summary>By channel name. A channel that has not been used yet has no entry.</summary>
    public IReadOnlyDictionary<string, ChannelHealth> Health => _health;

    public async Task<AlertState> NotifyAsync(AlertState memory, CancellationToken cancellationToken)
    {
        var now = clock.GetUtcNow();
        var reported = await Task.WhenAll(
            channels.Select(channel => NotifyAsync(channel, memory, now, cancellationToken))
        );
        foreach (var (channel, notices) in channels.Zip(reported))
        {
            memory = AlertTracker.Received(memory, channel.Name, notices, now);
        }

        if (heartbeat is not null && book.IsBeatDue(memory, now))
        {
            var received = await TryAsync(HeartbeatName, now, heartbeat.BeatAsync, cancellationToken);
            memory = received ? memory with { GoodSince = null } : memory;
        }

        return memory.With(Source, now, [.. Failing()]);
    }

    private async Task<IReadOnlyList<Notice>> NotifyAsync(
        IAlertChannel channel,
        AlertState memory,
        DateTimeOffset now,
        CancellationToken cancellationToken
    )
    {
        var health = _health.GetValueOrDefault(channel.Name);
        var due = book.DueFor(channel, memory, now);
        // A chat with a revoked webhook is still reachable, so only a real message tests it.
        // The alert about the channel's own failure serves as that message if no other is due.
        var others = due.Where(notice => notice.Alert.Code != Codes.Alerts.ChannelFailing).ToList();
        var notices = health is { Works: false } && others.Count > 0 ? others : due;
        if (notices.Count > 0)
        {
            var reported = await TryAsync(
                channel.Name,
                now,
                token => channel.SendAsync(notices, token),
                cancellationToken
            );
            foreach (var notice in reported ? notices : [])
            {
                logger.AlertSent(
                    notice.Alert.Code,
                    notice.Alert.Subject,
                    channel.Name,
                    notice.IsOver ? "over" : "open"
                );
            }

            return reported ? notices : [];
        }

        if (health is not { Works: true } || now - health.At >= s_checkInterval)
        {
            await TryAsync(channel.Name, now, channel.ReachAsync, cancellationToken);
        }

        return [];
    }

    private async Task<bool> TryAsync(
        string name,
        DateTimeOffset now,
        Func<CancellationToken, Task> contact,
        CancellationToken cancellationToken
    )
    {
        var health = _health.GetValueOrDefault(name) ?? new ChannelHealth(now, 0);
        if (!health.MayTry(now))
        {
            return false;
        }

        using var limit = new CancellationTokenSource(s_limit);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            // A channel that hangs and ignores cancellation must not block the others.
            await contact(either.Token).WaitAsync(either.Token);
            _health[name] = new ChannelHealth(now, 0);
            return true;
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            // The service is stopping. The state must still be saved, so that the next start sends these alerts.
            return false;
        }
        // No error in one channel may stop the other channels or any job.
        catch (Exception exception)
        {
            _health[name] = exception switch
            {
                DrException known => health.Failed(now, known.Message, known.Hint),
                OperationCanceledException => health.Failed(
                    now,
                    $"no response within {s_limit.TotalSeconds} s",
                    OverloadedHint
                ),
                // A library's message may contain secrets.
                _ => health.Failed(
                    now,
                    $"unexpected {exception.GetType().Name}",
                    "this is a bug in Dr; please report it"
                ),
            };
        }

        logger.ChannelFailed(name, _health[name].Reason, _health[name].Hint);
        return false;
    }

    private IEnumerable<Alert> Failing()
    {
        var failing = _health.Where(entry => !entry.Value.Works).OrderBy(entry => entry.Key).ToList();
        if (failing.Count > 0)
        {
            yield return new Alert(
                // Alerts are still delivered if only the heartbeat fails.
                failing.All(entry => entry.Key == HeartbeatName)
                    ? Severity.Warning
                    : Severity.Critical,
                Codes.Alerts.ChannelFailing,
                "",
                string.Join("; ", failing.Select(entry => $"delivery to {entry.Key} is failing: {entry.Value.Reason}")),
                failing[0].Value.Hint,
                failing.Count
            );
        }
    }
}
