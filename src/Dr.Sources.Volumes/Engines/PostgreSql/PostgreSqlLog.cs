using Dr.Errors;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines.PostgreSql.Wal;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Logs;

namespace Dr.Sources.Volumes.Engines.PostgreSql;

/// <summary>Follows and replays the WAL. docs/decisions/0040-any-second-for-postgresql.md has the design.</summary>
internal sealed class PostgreSqlLog : IEngineLog
{
    private const int Oldest = 12;

    // The newest whose records Dr knows.
    private const int Newest = 18;

    // $1 is the file with the WAL. The two scripts follow, and then their common parameters.
    private const string ReplayScript = """
        file=$PWD/$1 receive=$2 promote=$3
        shift 3
        export HOME="$PWD"
        cd data || exit 125
        (cd pg_wal && exec sh -c "$receive" sh "$@") <"$file" >/dev/null 2>"$HOME/receive.log" &
        sh -c "$promote" sh 1 none "$@" || { code=$?; cat "$HOME/receive.log" >&2; exit $code; }
        """;

    public async Task<DatabaseServer> IdentifyAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        var login = server.Login is PostgreSqlLogin known
            ? await known.RefreshAsync(cancellationToken)
            : (PostgreSqlLogin)await server.LogInAsync(cancellationToken);
        if (login.MajorVersion is < Oldest or > Newest)
        {
            throw new SourceUnavailableException(
                $"Dr follows PostgreSQL {Oldest} to {Newest}, and this is {login.MajorVersion}",
                "use schedule.volumes in dr.yaml for more frequent backups"
            );
        }

        var state =
            login.State
            ?? throw new SourceUnavailableException("its server does not answer", "read the log of its pod");
        return server with { Login = login, Member = state.ToMember() };
    }

    public ILogSource CreateSource(LogWriter log, string cacheFile, TimeProvider clock) =>
        new Source(log, new(new(cacheFile, clock)), clock);

    public async Task<EngineVerdict> ReplayAsync(
        RestoredDatabase database,
        LogReplay replay,
        string file,
        CancellationToken cancellationToken
    )
    {
        string[] parameters =
        [
            file,
            PostgreSqlRecovery.ReceiveWal,
            PostgreSqlRecovery.Promote,
            .. PostgreSqlRecovery.ParametersOf(replay),
        ];
        var result = await database.Folder.RunAsync(ReplayScript, parameters, cancellationToken);
        return result.Succeeded
            ? EngineVerdict.Passed
            : PostgreSqlCheck.Problems.Evaluate("the replay of its WAL failed", result);
    }

    private sealed class Source(LogWriter log, EventFinder events, TimeProvider clock) : ILogSource
    {
        public Task FollowAsync(DatabaseServer server, CancellationToken cancellationToken)
        {
            var login = (PostgreSqlLogin)server.Login!;
            var state = login.State!;
            var primary = new WalServer(
                server,
                new(login.MajorVersion, state.SegmentSize, state.PageSize),
                new(state.Timeline, state.History)
            )
            {
                StartedAt = state.StartedAt,
                Psql = PostgreSqlLogin.Psql,
                Variables = login.Variables,
            };
            return WalReader.FollowAsync(primary, log, events, clock, cancellationToken);
        }
    }
}
