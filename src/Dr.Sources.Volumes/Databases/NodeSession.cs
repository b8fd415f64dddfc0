using System.IO.Pipelines;
using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;

namespace Dr.Sources.Volumes.Databases;

/// <summary>
/// A conversation with a program on a node, which holds something for Dr: a backup mode, a frozen pod or a temporary copy. A supervisor
/// on the node ends it and removes its files if Dr is killed, the network fails, or the disk runs low.
/// </summary>
/// <remarks>The program reads lines, ends each answer with the line <c>@end</c>, and must exit when its input ends.</remarks>
internal sealed class NodeSession : IAsyncDisposable
{
    public const string End = "@end";

    /// <summary>Begins the names of temporary copies.</summary>
    public const string ScratchPrefix = ".dr-copy-";

    private const int NoSpace = 94;

    // Every line from Dr resets a timer of 30 s. The mount check keeps a link in a container from leading to the node's own files.
    // The kubelet evicts pods when less than 15% of a node's disk is free.
    private const string Script = """
        folder=$1 process=$2 directory=$3 needed=$4 limit=$5 evicts=$6; shift 6
        trap '' HUP PIPE
        exec 3<&0 </dev/null
        here=/proc/$$/fd/5 floor=0 silent=0 over= full=
        command exec 5<"/proc/${process:-$$}/root$directory" || exit 1
        mount=$(sed -n 's/^mnt_id:[[:space:]]*//p' "/proc/$$/fdinfo/5")
        cut -d ' ' -f 1 "/proc/${process:-$$}/mountinfo" | grep -qx "$mount" || { echo "$directory is outside the container" >&2; exit 1; }
        for old in "$here"/.dr-copy-*; do [ -d "/proc/${old##*-}" ] || rm -rf "$old"; done
        measure() { set -- $(stat -f -c '%a %b %S %T' "$here/"); free=$(($1 * $3)) size=$(($2 * $3)) kind=$4; }
        if [ -n "$needed" ]; then
          measure; floor=$((free / 2))
          [ -z "$limit" ] || [ $((free - limit)) -le $floor ] || floor=$((free - limit))
          [ -z "$evicts" ] || [ $((size / 6)) -ge $free ] || [ $((size / 6)) -le $floor ] || floor=$((size / 6))
          [ -z "$limit" ] || [ "$kind" != tmpfs ] || floor=$free
          [ $((free - needed)) -ge $floor ] || { echo "$((free - floor)) bytes may be used" >&2; exit 94; }
        fi
        pipe="$folder/session.$$"; rm -f "$pipe"; mkfifo -m 600 "$pipe" || exit 1
        trap 'silent=0' USR1; trap 'over=yes' USR2 TERM
        printf '%s\n' "$$" @end
        setsid "$@" <"$pipe" 3<&- 5<&- &
        worker=$!
        [ "${needed:-0}" = 0 ] || { echo 1000 >"/proc/$worker/oom_score_adj"; } 2>/dev/null
        {
          rm -f "$pipe"
          while IFS= read -r line <&3; do kill -USR1 $$ || exit; [ -z "$line" ] || printf '%s\n' "$line"; done
          kill -USR2 $$
        } >"$pipe" 2>/dev/null 5<&- &
        reader=$!
        while [ -z "$over$full" ] && kill -0 $worker 2>/dev/null; do
          sleep 0.1; silent=$((silent + 1))
          [ $silent -lt 300 ] || { echo 'the node lost its connection to Dr' >&2; over=yes; }
          [ $floor = 0 ] || { measure; [ $free -ge $floor ]; } || full=yes
        done
        trap '' USR1 USR2 TERM
        kill -KILL $reader 2>/dev/null
        waited=0
        while kill -0 $worker 2>/dev/null && [ $waited -lt 200 ]; do sleep 0.1; waited=$((waited + 1)); done
        kill -KILL -$worker 2>/dev/null
        wait $worker; code=$?
        rm -rf "$here/.dr-copy-$$"
        [ -z "$full" ] || exit 94
        exit $code
        """;

    private static readonly TimeSpan s_heartbeat = TimeSpan.FromSeconds(1);

    // The node allows the program 20 s to exit, and then removes its files.
    private static readonly TimeSpan s_ending = TimeSpan.FromMinutes(2);

    private readonly Pipe _input = new(new PipeOptions(pauseWriterThreshold: 0));
    private readonly Pipe _output = new(new PipeOptions(pauseWriterThreshold: 0));
    private readonly SemaphoreSlim _sending = new(1);
    private readonly CancellationTokenSource _closed = new();
    private readonly CancellationTokenSource _abandoned = new();
    private readonly StreamReader _answers;
    private readonly SessionHost _node;
    private readonly SessionDisk _disk;
    private readonly Task<HostResult> _running;
    private readonly Task _beating;
    private string _id = "";

    private NodeSession(SessionHost node, SessionDisk disk, IReadOnlyList<string> program)
    {
        (_node, _disk, _answers) = (node, disk, new StreamReader(_output.Reader.AsStream()));
        _running = RunAsync(program);
        _beating = BeatAsync();
    }

    /// <summary>A path on the node that leads to the directory of its <see cref="SessionDisk"/>.</summary>
    public string Directory => $"/proc/{_id}/fd/5";

    /// <summary>The name of an entry of that directory, which is removed at the end.</summary>
    public string Scratch => ScratchPrefix + _id;

    /// <exception cref="DrException">The node cannot be reached, or the disk has too little space.</exception>
    public static async Task<NodeSession> StartAsync(
        SessionHost node,
        SessionDisk disk,
        IReadOnlyList<string> program,
        CancellationToken cancellationToken
    )
    {
        var session = new NodeSession(node, disk, program);
        try
        {
            session._id = (await session.ReadAsync(cancellationToken))[^1];
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sends one line, and returns the lines of the answer.</summary>
    /// <exception cref="DrException">The program has ended, or does not answer.</exception>
    public async Task<List<string>> RequestAsync(string line, CancellationToken cancellationToken)
    {
        await SendAsync(line, cancellationToken);
        return await ReadAsync(cancellationToken);
    }

    public async Task SendAsync(string line, CancellationToken cancellationToken)
    {
        await _sending.WaitAsync(cancellationToken);
        try
        {
            await _input.Writer.WriteAsync(Encoding.UTF8.GetBytes($"{line}\n"), cancellationToken);
        }
        finally
        {
            _sending.Release();
        }
    }

    /// <summary>Waits until the node has cleaned up, if it can be reached.</summary>
    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await _beating.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _input.Writer.CompleteAsync();
        _abandoned.CancelAfter(s_ending);
        await ((Task)_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var resource in (IDisposable[])[_answers, _sending, _closed, _abandoned])
        {
            resource.Dispose();
        }
    }

    private async Task<List<string>> ReadAsync(CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(_node.Timeout, _node.Clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, late.Token);
        var lines = new List<string>();
        try
        {
            while (await _answers.ReadLineAsync(stop.Token) is { } line)
            {
                if (line == End)
                {
                    return lines;
                }

                lines.Add(line);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SourceUnavailableException(
                $"a step of its backup did not end within {HumanText.Duration(_node.Timeout)}",
                "check the load of the node; volumes.timeout in dr.yaml sets this time"
            );
        }

        throw Failure(await _running);
    }

    private SourceUnavailableException Failure(HostResult result) =>
        result.ExitCode == NoSpace
            ? new(
                $"its backup needs more space in {_disk.Directory} on {_node.Host.Name} than Dr may use",
                "add space there: Dr uses at most half of what is free, and stays below the kubelet's eviction limits"
            )
            : new(
                $"its backup on {_node.Host.Name} ended early\n{result.LastLine}",
                "read the log of its pod, then run the backup again"
            );

    private async Task<HostResult> RunAsync(IReadOnlyList<string> program)
    {
        string[] parameters =
        [
            _node.Folder,
            $"{_disk.Process}",
            _disk.Directory,
            $"{_disk.Needed}",
            $"{_disk.Limit}",
            _disk.IsNodeDisk ? "yes" : "",
        ];
        var command = HostCommand.Shell(Script, [.. parameters, .. program]) with
        {
            Pipes = (_input.Reader.AsStream(), _output.Writer.AsStream()),
            Timeout = Timeout.InfiniteTimeSpan,
        };
        try
        {
            return await _node.Host.RunAsync(command, _abandoned.Token);
        }
        finally
        {
            await _output.Writer.CompleteAsync();
        }
    }

    private async Task BeatAsync()
    {
        while (!_running.IsCompleted)
        {
            await Task.Delay(s_heartbeat, _node.Clock, _closed.Token);
            await SendAsync("", _closed.Token);
        }
    }
}
