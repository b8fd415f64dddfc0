using Dr.Findings;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Capture;

/// <summary>
/// Desyncs a Galera node while it is read, so that it does not slow the cluster. A marker on the node records that Dr did this, so the
/// next run, from any machine, can undo what a crashed run left.
/// </summary>
/// <param name="session">Stays open for as long as the member is desynced.</param>
/// <param name="dialer">Reconnects if that session is lost.</param>
internal sealed class GaleraDesync(MySqlSession session, MySqlDialer dialer)
{
    // A named key cache is the only freely named state that is visible to all sessions, not replicated, and reset by a restart like
    // wsrep_desync. No table uses this cache.
    private const string Mark = "dr_desync.key_buffer_size";
    private const string On = $"SET GLOBAL {Mark} = 131072, GLOBAL wsrep_desync = ON";
    private const string Off = $"SET GLOBAL wsrep_desync = OFF, GLOBAL {Mark} = 0";
    private const string Undo = "end wsrep_desync";
    private bool _isOurs;

    /// <summary>Undoes a crashed run's desync, then desyncs. A desync by another client is left alone.</summary>
    /// <param name="isWriter">Whether this node takes the cluster's writes. If so, it stays in service.</param>
    /// <exception cref="DatabaseException">The connection was lost.</exception>
    public async Task<IReadOnlyList<Finding>> BeginAsync(bool isWriter, CancellationToken cancellationToken)
    {
        var findings = new List<Finding>();
        try
        {
            var (isOn, isMarked) = await InspectAsync(session, cancellationToken);
            if (isOn && !isMarked)
            {
                return [DesyncedByOther()];
            }

            if (isOn)
            {
                await session.ExecuteAsync(Off, Undo, cancellationToken);
                findings.Add(LeftBehind());
            }

            // Health checks take a desynced node out of service, which would move Rancher to another node every night.
            if (!isWriter)
            {
                _isOurs = true;
                await session.ExecuteAsync(On, "desync the Galera node", cancellationToken);
            }
        }
        catch (DatabaseException exception) when (!exception.IsLost)
        {
            _isOurs = false;
            findings.Add(Refused(exception));
        }

        return findings;
    }

    /// <summary>Ends Dr's desync, if there is one.</summary>
    /// <exception cref="DatabaseException">The server failed; the mark stays, and the next run undoes it.</exception>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        if (!_isOurs)
        {
            return;
        }

        try
        {
            await session.ExecuteAsync(Off, Undo, cancellationToken);
        }
        catch (DatabaseException exception) when (exception.IsLost)
        {
            await using var another = await dialer.OpenAsync(cancellationToken);
            // A proxy may now route to another node, whose desync is not Dr's.
            if (await InspectAsync(another, cancellationToken) is { IsOn: true, IsMarked: true })
            {
                await another.ExecuteAsync(Off, Undo, cancellationToken);
            }
        }

        _isOurs = false;
    }

    /// <summary>Why the node is desynced; null if it is synced or a backup is reading it. Changes nothing.</summary>
    public async Task<Finding?> ExplainAsync(CancellationToken cancellationToken)
    {
        var (isOn, isMarked) = await InspectAsync(session, cancellationToken);
        if (!isOn || !isMarked)
        {
            return isOn ? DesyncedByOther() : null;
        }

        // A running backup has sessions on the node. The server closes those of a dead machine; see SilenceLimit.
        const string ours =
            "SELECT p.ID FROM information_schema.PROCESSLIST p WHERE USER() LIKE CONCAT(p.USER, '@%') AND p.ID <> CONNECTION_ID()";
        var reader = await session.FirstAsync(ours, "check for a running backup", cancellationToken);
        return reader is null ? StillThere() : null;
    }

    private static async Task<(bool IsOn, bool IsMarked)> InspectAsync(
        MySqlSession member,
        CancellationToken cancellationToken
    )
    {
        const string sql = $"SELECT @@GLOBAL.wsrep_desync AS desynced, @@GLOBAL.{Mark} AS marked";
        var row = await member.FirstAsync(sql, "read wsrep_desync", cancellationToken);
        return (row!.IsTrue("desynced"), row.Number("marked") > 0);
    }

    private Finding LeftBehind() =>
        new(
            Severity.Notice,
            Codes.Mysql.DesyncLeft,
            session.Endpoint,
            "was left desynced by a crashed run; Dr has ended that desync",
            "find out why the last run ended"
        );

    private Finding StillThere() =>
        new(
            Severity.Warning,
            Codes.Mysql.DesyncLeft,
            session.Endpoint,
            "was left desynced by a crashed run: it may be far behind the cluster",
            $"{Off}; or take a backup, which does the same"
        );

    private Finding DesyncedByOther() =>
        new(
            Severity.Warning,
            Codes.Mysql.Desynced,
            session.Endpoint,
            "was desynced by a client other than Dr: it may be far behind the cluster",
            "find out who reads from it, then SET GLOBAL wsrep_desync = OFF"
        );

    private Finding Refused(DatabaseException exception) =>
        new(
            Severity.Warning,
            Codes.Mysql.NoDesync,
            session.Endpoint,
            $"cannot be desynced, so a delay on this node slows the whole cluster: {exception.Message}",
            "allow the account to set global variables (SUPER in MariaDB)"
        );
}
