using Dr.Errors;
using Dr.Findings;
using Dr.Modules.Sources;
using Dr.Segments;
using Dr.Sources.MySql.Binlog;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;

namespace Dr.Sources.MySql.Changes;

/// <summary>Follows a server's binary log. Once per interval it downloads what is new, unless nothing is.</summary>
internal sealed class BinlogFeed(MySqlOptions options, SourceContext context) : IChangeFeed
{
    private const int FirstEvent = 4;

    // How exactly a transaction is dated.
    private static readonly TimeSpan s_sampleEvery = TimeSpan.FromMilliseconds(200);

    private readonly MySqlDialer _dialer = new(options.Connection, context.Variable);
    private readonly TimeProvider _clock = context.Clock;

    private IReadOnlyList<string> Schemas => options.Capture.Schemas;

    public async Task<Finding?> CheckAsync(CancellationToken cancellationToken)
    {
        options.RefuseOpenSecrets(context.Variable);
        await using var session = await _dialer.OpenAsync(cancellationToken);
        var survey = await ServerSurvey.ReadAsync(session, cancellationToken);
        var status = survey["log_bin"] == "ON" ? await BinlogSampler.StatusAsync(session, cancellationToken) : null;
        var obstacle = BinlogRequirements.Evaluate(survey, status, Schemas);
        if (obstacle is null && BinlogDownload.Find(context, session.Flavour.IsMariaDb) is null)
        {
            obstacle = (
                $"{(session.Flavour.IsMariaDb ? "mariadb-binlog" : "mysqlbinlog")} is not installed on this machine",
                "install the server's client programs"
            );
        }

        return obstacle is var (why, hint)
            ? new Finding(
                Severity.Warning,
                Codes.Mysql.NotFollowed,
                session.Endpoint,
                $"has no continuous protection: {why}",
                hint
            )
            : null;
    }

    public async Task FollowAsync(SegmentWriter writer, TimeSpan every, CancellationToken cancellationToken)
    {
        await using var session = await _dialer.OpenAsync(cancellationToken);
        var ignoresCase =
            await session.ValueAsync(
                "SELECT @@lower_case_table_names",
                "read the server's variables",
                cancellationToken
            ) != "0";
        var schemas = Schemas.ToHashSet(ignoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);
        var isMariaDb = session.Flavour.IsMariaDb;
        var folder = Path.Combine(context.State, "binlog", $"{context.Cluster}");
        var download = new BinlogDownload(
            BinlogDownload.Find(context, isMariaDb) ?? "mysqlbinlog",
            isMariaDb,
            options.Connection,
            context,
            folder
        );
        var sampler = await BinlogSampler.OpenAsync(session, writer, Schemas, _clock, cancellationToken);
        var copy = new BinlogCopy(writer, sampler.Times, sampler.Replication, schemas);
        // The first download is needed even if the log has not grown: another log can end at the same offset.
        var isChecked = false;
        while (true)
        {
            var startedAt = _clock.GetTimestamp();
            await sampler.SampleAsync(cancellationToken);
            for (; !isChecked || writer.Position.Offset < sampler.Times.Newest.End; isChecked = true)
            {
                await ReadFileAsync(session, download, copy, writer, cancellationToken);
            }

            await sampler.ConfirmAsync(cancellationToken);
            while (_clock.GetElapsedTime(startedAt) + s_sampleEvery < every)
            {
                await sampler.SampleAsync(cancellationToken);
                await Task.Delay(s_sampleEvery, _clock, cancellationToken);
            }
        }
    }

    private async Task ReadFileAsync(
        MySqlSession session,
        BinlogDownload download,
        BinlogCopy copy,
        SegmentWriter writer,
        CancellationToken cancellationToken
    )
    {
        var before = writer.Position.Offset;
        var (number, offset) = BinlogRecords.Split(before);
        var files = await session.RowsAsync("SHOW BINARY LOGS", "list the binary logs", cancellationToken);
        var file =
            files
                .Select(row => row.Values[0]!)
                .FirstOrDefault(name => BinlogRecords.PositionOf(name, offset, Schemas).Offset == before)
            ?? throw new GapException($"binary log {number} was purged before Dr had read all of it");
        await using var events = await download.OpenAsync(
            file,
            offset - BinlogMark.Of(writer).LastSize,
            cancellationToken
        );
        if (await copy.RunAsync(events, cancellationToken))
        {
            return;
        }

        // The file has ended. A transaction that a crash left incomplete in it was never committed.
        if (file == files[^1].Values[0])
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot read {file} from {session.Endpoint}: the copy ends before the server's position",
                "run `dr-service check`"
            );
        }

        writer.Abandon();
        await writer.CommitAsync(
            new LogPosition(writer.Position.Log, BinlogRecords.Join(number + 1, FirstEvent)),
            cancellationToken
        );
    }
}
