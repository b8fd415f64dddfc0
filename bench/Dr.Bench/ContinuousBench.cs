using System.Diagnostics;
using System.Text.Json;
using Dr.Bench.Comparisons;
using Dr.Bench.Etcd;
using Dr.Bench.Measuring;
using Dr.Bench.Results;
using Dr.Json;
using Dr.Segments;
using Dr.Sources.Etcd.Client;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Bench;

/// <summary>Measures continuous protection of one etcd member: what is stored, what a kill loses, memory, and the time of a replay.</summary>
internal sealed class ContinuousBench(BenchSettings settings, TimeProvider clock)
{
    private const int PutsPerTransaction = 100;
    private const int Writers = 16;

    private readonly BenchEnvironment _site = new(
        settings,
        $"{CapturedMember.Source}\n    continuous: {{}}",
        new Dictionary<string, string>(),
        clock
    )
    {
        More =
            "service: {listen: \"http://127.0.0.1:0\"}\nschedule: {proof: never, prune: never, check: never, drill: never}",
    };

    private readonly List<string[]> _rows = [];

    private string Segments => Path.Join(_site.Store, "bench", "segments");

    /// <returns>The table of results.</returns>
    public async Task<string> RunAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(settings.Work);
        await _site.PrepareAsync(cancellationToken);
        await using var server = await CapturedMember.StartAsync(settings, settings.LargeMiB, clock, cancellationToken);
        using var member = server.Connect(clock);
        await BenchEnvironment.OutputAsync(settings.Service, [.. _site.Backup.Line.Skip(1)], cancellationToken);
        var point = _site.StoredBytes();
        using var service = _site.StartService();
        var events = settings.IsQuick ? 100_000 : 1_000_000;
        long[] revisions;
        try
        {
            await new KeyspaceLoader(member).LoadAsync(
                KubernetesValues.Count(settings.LargeMiB) / 100,
                cancellationToken
            );
            var start = await CaughtUpAsync(member, cancellationToken);
            Add("stored for a 1 % change", $"{100.0 * (_site.StoredBytes() - point) / point:0.00} % of a point");
            revisions =
            [
                start,
                await WriteAsync(service, member, events / 10, cancellationToken),
                await WriteAsync(service, member, events - (events / 10), cancellationToken),
            ];
            await KillUnderLoadAsync(service, member, cancellationToken);
        }
        finally
        {
            service.Kill();
        }

        var plain = await FetchAsync([], cancellationToken);
        Add("fetch of the point", $"{plain:0.0} s");
        foreach (var (revision, count) in revisions.Zip([0, events / 10, events]))
        {
            Add(
                $"fetch with {count} events more",
                $"{await FetchAsync(["--at-revision", $"{revision}"], cancellationToken) - plain:0.0} s more"
            );
        }

        _site.Clear();
        return MarkdownTable.Of(["what", "result"], _rows);
    }

    private void Add(string what, string result) => _rows.Add([what, result]);

    private async Task<long> WriteAsync(
        Process service,
        EtcdMember member,
        int events,
        CancellationToken cancellationToken
    )
    {
        var value = ByteString.CopyFrom(new byte[256]);
        await Parallel.ForAsync(
            0,
            events / PutsPerTransaction,
            new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = cancellationToken },
            async (number, stop) =>
            {
                var keys = Enumerable
                    .Range(0, PutsPerTransaction)
                    .Select(key => ByteString.CopyFromUtf8($"bench/events/{number % 100}/{key}"));
                await member.TransactAsync(
                    new TxnRequest
                    {
                        Success =
                        {
                            keys.Select(key => new RequestOp
                            {
                                RequestPut = new PutRequest { Key = key, Value = value },
                            }),
                        },
                    },
                    stop
                );
            }
        );
        var revision = await CaughtUpAsync(member, cancellationToken);
        service.Refresh();
        Add(
            $"service memory after {events} further events",
            $"{service.WorkingSet64 >> 20} MiB, peak {service.PeakWorkingSet64 >> 20} MiB"
        );
        return revision;
    }

    // The kill comes just before the next segment is due, which is the worst case.
    private async Task KillUnderLoadAsync(Process service, EtcdMember member, CancellationToken cancellationToken)
    {
        const int PerSecond = 200;
        await new SteadyWriter(member, clock).MeasureAsync(
            async () =>
            {
                var seen = Newest()!.Number;
                while (Newest()!.Number == seen)
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(50), clock, cancellationToken);
                }

                await Task.Delay(TimeSpan.FromSeconds(9.5), clock, cancellationToken);
                service.Kill();
            },
            cancellationToken
        );
        var lost = (await member.GetStatusAsync(cancellationToken)).Header.Revision - Newest()!.To.Offset;
        Add($"lost to a kill at {PerSecond} writes a second", $"{lost} writes, {(double)lost / PerSecond:0.0} s");
    }

    private async Task<long> CaughtUpAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        var revision = (await member.GetStatusAsync(cancellationToken)).Header.Revision;
        while (Newest() is var newest && !(newest?.To.Offset >= revision))
        {
            await Task.Delay(
                newest?.Gap is { } gap ? throw new BenchException(gap) : TimeSpan.FromMilliseconds(250),
                clock,
                cancellationToken
            );
        }

        return revision;
    }

    private SegmentHeader? Newest() =>
        Directory.Exists(Segments)
        && Directory.GetFiles(Segments, "*.seg", SearchOption.AllDirectories).Max(StringComparer.Ordinal) is { } file
            ? JsonSerializer.Deserialize<SegmentHeader>(FirstLine(file), DrJson.Line)
            : null;

    private static string FirstLine(string file)
    {
        while (true)
        {
            try
            {
                return File.ReadLines(file).First();
            }
            catch (IOException) when (File.Exists(file))
            {
                // The writer holds its lock until the folder is flushed.
            }
        }
    }

    /// <returns>The median seconds.</returns>
    private async Task<double> FetchAsync(string[] moment, CancellationToken cancellationToken)
    {
        var command = new Command(
            "dr-restore fetch",
            "",
            [
                settings.Restore,
                "fetch",
                "latest",
                "--to",
                _site.Environment["SCRATCH"],
                "--config",
                _site.Configuration,
                .. moment,
            ]
        );
        var seconds = new List<double>();
        while (seconds.Count < settings.Rounds)
        {
            _site.ClearScratch();
            seconds.Add((await _site.Measured.RunAsync(command, _site.Environment, [], cancellationToken)).Wall);
        }

        return Statistics.Median(seconds);
    }
}
