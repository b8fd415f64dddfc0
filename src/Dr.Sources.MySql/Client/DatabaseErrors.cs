using System.Net.Sockets;
using System.Security.Authentication;
using Dr.Errors;
using Dr.Infrastructure.Redaction;
using MySqlConnector;

namespace Dr.Sources.MySql.Client;

/// <summary>Converts server failures into errors with hints.</summary>
internal static class DatabaseErrors
{
    private const int ConnectionKilled = 1927;
    private const int ClientWentAway = 2006;
    private const int ClientLost = 2013;
    private const int SecureTransportRequired = 3159;
    private const int ServerIsolated = 3169;
    private const int InactivityDisconnect = 4031;

    /// <summary>Whether an exception comes from communication with a server, at any layer.</summary>
    public static bool IsOurs(Exception exception) =>
        exception is MySqlException or SocketException or AuthenticationException or IOException or TimeoutException
        || (exception is InvalidOperationException && exception.Source == nameof(MySqlConnector));

    public static bool IsLost(MySqlErrorCode number) =>
        number
            is MySqlErrorCode.None
                or MySqlErrorCode.UnableToConnectToHost
                or MySqlErrorCode.CommandTimeoutExpired
                or MySqlErrorCode.ServerShutdown
                or MySqlErrorCode.NewAbortingConnection
                or MySqlErrorCode.AbortingConnection
        || (int)number is ConnectionKilled or ClientWentAway or ClientLost or ServerIsolated or InactivityDisconnect;

    public static bool IsDenied(MySqlErrorCode number) =>
        number
            is MySqlErrorCode.AccessDenied
                or MySqlErrorCode.DatabaseAccessDenied
                or MySqlErrorCode.TableAccessDenied
                or MySqlErrorCode.ColumnAccessDenied
                or MySqlErrorCode.SpecifiedAccessDeniedError
                or MySqlErrorCode.PrecedureAccessDenied;

    /// <summary>Whether the TLS handshake failed, because of a certificate or the protocol version.</summary>
    public static bool IsTlsRefused(Exception exception) =>
        exception.Causes().Any(cause => cause is AuthenticationException);

    /// <param name="attempted">For example <c>read the rows of `a`.`b`</c>.</param>
    public static DatabaseException Of(Exception exception, string attempted, string endpoint)
    {
        var number = exception is MySqlException known ? known.ErrorCode : MySqlErrorCode.None;
        // Printing the inner exception would leak the value.
        var cause = QuotedValues.AreIn(number) ? null : exception;
        return new DatabaseException(
            number,
            $"cannot {attempted} on {endpoint}: {Words(exception, number)}",
            Hint(exception, number),
            cause
        );
    }

    private static string Words(Exception exception, MySqlErrorCode number)
    {
        var deepest = exception.GetBaseException();
        var text = deepest == exception ? exception.Message : $"{exception.Message}: {deepest.Message}";
        text = ServerText.Filter(QuotedValues.AreIn(number) ? QuotedValues.LeaveOut(text) : text);
        return exception is MySqlException { SqlState: { Length: > 0 } state } known
            ? $"{text.TrimEnd('.')} (error {known.Number}, {state})"
            : text.TrimEnd('.');
    }

    private static string Hint(Exception exception, MySqlErrorCode number)
    {
        if (IsTlsRefused(exception))
        {
            return exception.Causes().Any(cause => cause.Message.Contains("certificate", StringComparison.Ordinal))
                ? "check tls.ca against the certificate of the server, and the name in it against the host"
                : "enable TLS 1.2 or newer on the server; older builds of MySQL 5.7 lack it: omit tls, and use a private network";
        }

        // The client refuses to send the password unencrypted, and reports that as a connection failure.
        return
            number == MySqlErrorCode.UnableToConnectToHost
            && exception.Message.Contains("caching_sha2_password", StringComparison.Ordinal)
            ? "set tls.ca to the server's CA: this account's password is not sent without TLS"
            : HintOf(number);
    }

    private static string HintOf(MySqlErrorCode number) =>
        number switch
        {
            MySqlErrorCode.AccessDenied or MySqlErrorCode.DatabaseAccessDenied or (MySqlErrorCode)1698 =>
                "check user and password, that the account may log in from this machine, and whether it requires TLS (tls.ca, tls.certificate)",
            MySqlErrorCode.ConnectionCountError
            or MySqlErrorCode.TooManyUserConnections
            or MySqlErrorCode.UserLimitReached =>
                "raise max_connections (or the account's limit), or lower `connections` in dr.yaml",
            MySqlErrorCode.HostNotPrivileged => "let the account log in from this machine's address",
            MySqlErrorCode.HostIsBlocked =>
                "run FLUSH HOSTS on the server (MySQL 8.4 and later: TRUNCATE TABLE performance_schema.host_cache), and find out what failed to connect so often",
            MySqlErrorCode.TableAccessDenied
            or MySqlErrorCode.ColumnAccessDenied
            or MySqlErrorCode.SpecifiedAccessDeniedError
            or MySqlErrorCode.PrecedureAccessDenied =>
                "grant the missing privilege; docs/reference/mysql.md lists what is needed",
            MySqlErrorCode.UnknownDatabase => "check the names under mysql.schemas against the server's SHOW DATABASES",
            MySqlErrorCode.LockWaitTimeout =>
                "find the statement that holds the lock with SHOW PROCESSLIST, and try again",
            MySqlErrorCode.LockDeadlock => "try again",
            MySqlErrorCode.UnknownTimeZone =>
                "load the time zone tables on the server: `mariadb-tzinfo-to-sql /usr/share/zoneinfo | mariadb mysql`, or mysql_tzinfo_to_sql",
            MySqlErrorCode.UnknownCollation or MySqlErrorCode.UnknownCharacterSet =>
                "restore onto a server of the captured flavour and version, or a newer one",
            MySqlErrorCode.TableDefinitionChanged or MySqlErrorCode.NoSuchTable =>
                "try again when no client is changing table definitions",
            MySqlErrorCode.InvalidCharacterString =>
                "create the dump again with --hex-blob, or restore it onto MariaDB, which accepts incomplete characters as text",
            MySqlErrorCode.DiskFull or MySqlErrorCode.RecordFileFull =>
                "free space in the server's data directory; an in-memory table needs a larger max_heap_table_size",
            MySqlErrorCode.PacketTooLarge => "raise max_allowed_packet on the server",
            MySqlErrorCode.OptionPreventsStatement => "use a writable server, or turn off its read-only mode",
            MySqlErrorCode.UnableToConnectToHost =>
                "check host, port or socket, that the server is running, and that no firewall drops packets",
            MySqlErrorCode.CommandTimeoutExpired =>
                "check the server's load with SHOW PROCESSLIST; raise stallTimeout to wait longer",
            (MySqlErrorCode)SecureTransportRequired => "set tls.ca to the server's CA",
            _ when IsLost(number) => "check the server's error log, and try again",
            _ => "look up the error number in the server's manual, and check its error log",
        };
}
