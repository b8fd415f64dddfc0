using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>
/// Limits how long the server keeps an idle session and its locks. A dead or disconnected machine does not close its connections,
/// and the server would otherwise take hours to notice.
/// </summary>
internal static class SilenceLimit
{
    public static Task SetAsync(MySqlSession session, TimeSpan limit, CancellationToken cancellationToken)
    {
        var seconds = Math.Max(1, (int)limit.TotalSeconds);
        return session.ExecuteAsync(
            $"SET SESSION wait_timeout = {seconds}, net_read_timeout = {seconds}, net_write_timeout = {seconds}",
            "set the session's idle timeout",
            cancellationToken
        );
    }

    /// <summary>Lifts the limit for a session that no longer holds locks.</summary>
    /// <exception cref="DatabaseException">The server failed, or has ended the session by then.</exception>
    public static Task LiftAsync(MySqlSession session, CancellationToken cancellationToken) =>
        session.ExecuteAsync(
            $"SET {string.Join(",", ServerFlavour.SessionTimeouts.Select(setting => $"SESSION {setting}"))}",
            "set up the session",
            cancellationToken
        );
}
