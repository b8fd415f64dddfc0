using System.Buffers;
using System.Text;
using System.Text.Json;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Node.Protocol;

namespace Dr.Modules.Nodes;

/// <summary>
/// One process of dr-node, which handles one request at a time. It releases all that the requests hold when the session is disposed, Dr
/// is killed, or the network fails.
/// </summary>
/// <remarks>Its methods throw a <see cref="NodeException"/> for a failed request, and a <see cref="HostException"/> for a failed connection.</remarks>
public sealed class NodeSession : IAsyncDisposable
{
    /// <summary>The line with which a program ends each answer in <see cref="ExchangeAsync"/>.</summary>
    public const string EndOfAnswer = "@end";

    private const int MaxAnswerBytes = 64 << 20;

    private static readonly byte[] s_lastLine = Encoding.UTF8.GetBytes($"\n{EndOfAnswer}\n");

    private readonly NodeConnection _connection;
    private readonly SessionOptions _options;
    private readonly string _host;
    private readonly ArrayBufferWriter<byte> _errors = new();

    internal NodeSession(NodeProgram program, SessionOptions options)
    {
        _connection = new NodeConnection(program, options);
        _options = options;
        _host = program.Host.Name;
    }

    /// <summary>After it was disposed: whether the node has confirmed its end, and the success of a deferred hook.</summary>
    public bool HasEndedCleanly => _connection.ExitCode == 0;

    private string Errors => Encoding.UTF8.GetString(_errors.WrittenSpan);

    public Task<TReply> RequestAsync<TReply>(NodeRequest<TReply> request, CancellationToken cancellationToken)
        where TReply : NodeMessage => RequestAsync(request, Stream.Null, cancellationToken);

    /// <param name="output">Takes the byte stream that precedes the reply.</param>
    public Task<TReply> RequestAsync<TReply>(
        NodeRequest<TReply> request,
        Stream output,
        CancellationToken cancellationToken
    )
        where TReply : NodeMessage => RequestAsync(request, output.WriteAsync, cancellationToken);

    /// <param name="report">Receives the progress, with the samples.</param>
    public async Task<FilesListed> ListAsync(
        ListFiles request,
        Action<ListingProgress> report,
        CancellationToken cancellationToken
    )
    {
        await SendAsync(request, cancellationToken);
        return await WithinTimeoutAsync(ReceiveListingAsync, cancellationToken);

        async Task<FilesListed> ReceiveListingAsync(CancellationToken stop)
        {
            while (true)
            {
                var message = MessageIn(await ReceiveAsync(stop));
                if (message is not ListingProgress progress)
                {
                    return Expect<FilesListed>(message);
                }

                report(progress);
            }
        }
    }

    /// <summary>Runs a program to its end. A program that fails is a result.</summary>
    /// <param name="output">Takes its output as it comes; null to return that.</param>
    public async Task<HostResult> RunAsync(
        NodeRequest<ProgramEnded> request,
        Stream? output,
        CancellationToken cancellationToken
    )
    {
        var kept = new ArrayBufferWriter<byte>();
        var ended = await RequestAsync(request, output is null ? KeepAsync : output.WriteAsync, cancellationToken);
        return new HostResult(ended.ExitCode, Encoding.UTF8.GetString(kept.WrittenSpan), Errors);

        ValueTask KeepAsync(ReadOnlyMemory<byte> bytes, CancellationToken stop)
        {
            Keep(kept, bytes);
            return ValueTask.CompletedTask;
        }
    }

    /// <summary>Starts a program for <see cref="ExchangeAsync"/>. It must exit when its input ends.</summary>
    public Task StartAsync(RunProgram request, CancellationToken cancellationToken) =>
        SendAsync(request with { Input = null }, cancellationToken);

    /// <summary>Writes to the input of the program.</summary>
    public Task WriteLineAsync(string line, CancellationToken cancellationToken) =>
        _connection.SendAsync(new Frame(FrameKind.Bytes, Encoding.UTF8.GetBytes($"{line}\n")), cancellationToken);

    /// <summary>Writes a line to the program, and returns the lines that it prints before <see cref="EndOfAnswer"/>.</summary>
    public async Task<List<string>> ExchangeAsync(string line, CancellationToken cancellationToken)
    {
        await WriteLineAsync(line, cancellationToken);
        return await WithinTimeoutAsync(ReceiveAnswerAsync, cancellationToken);
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private async Task<TReply> RequestAsync<TReply>(
        NodeRequest<TReply> request,
        Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> takeBytes,
        CancellationToken cancellationToken
    )
        where TReply : NodeMessage
    {
        await SendAsync(request, cancellationToken);
        return await WithinTimeoutAsync(ReceiveReplyAsync, cancellationToken);

        async Task<TReply> ReceiveReplyAsync(CancellationToken stop)
        {
            while (true)
            {
                var frame = await ReceiveAsync(stop);
                if (frame.Kind != FrameKind.Bytes)
                {
                    return Expect<TReply>(MessageIn(frame));
                }

                await takeBytes(frame.Content, stop);
            }
        }
    }

    private Task SendAsync(NodeMessage request, CancellationToken cancellationToken)
    {
        _errors.ResetWrittenCount();
        return _connection.SendAsync(Frame.Of(request), cancellationToken);
    }

    private async Task<List<string>> ReceiveAnswerAsync(CancellationToken cancellationToken)
    {
        var answer = new ArrayBufferWriter<byte>();

        // The last line may also be the first.
        answer.Write("\n"u8);
        while (!answer.WrittenSpan.EndsWith(s_lastLine))
        {
            var frame = await ReceiveAsync(cancellationToken);
            if (frame.Kind != FrameKind.Bytes)
            {
                var ended = Expect<ProgramEnded>(MessageIn(frame));
                throw Failed(FailureKind.ProcessEnded, new HostResult(ended.ExitCode, "", Errors).LastLine);
            }

            if (answer.WrittenCount + frame.Content.Length > MaxAnswerBytes)
            {
                throw Failed(FailureKind.Other, $"a program printed more than {HumanText.Size(MaxAnswerBytes)}");
            }

            answer.Write(frame.Content.Span);
        }

        return [.. Encoding.UTF8.GetString(answer.WrittenSpan).Split('\n')[1..^2]];
    }

    /// <summary>The next message, or the next part of a byte stream.</summary>
    private async Task<Frame> ReceiveAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var frame = await _connection.ReceiveAsync(cancellationToken);
            if (frame.Kind != FrameKind.ErrorBytes)
            {
                return frame;
            }

            Keep(_errors, frame.Content);
        }
    }

    private async Task<T> WithinTimeoutAsync<T>(
        Func<CancellationToken, Task<T>> receive,
        CancellationToken cancellationToken
    )
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        stop.CancelAfter(_options.ReplyTimeout);
        try
        {
            return await receive(stop.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Failed(FailureKind.NoReply, $"it did not reply within {HumanText.Duration(_options.ReplyTimeout)}");
        }
    }

    private NodeMessage MessageIn(Frame frame)
    {
        try
        {
            var message = frame.ToMessage();
            return message is Failure failure ? throw new NodeException(_host, failure) : message;
        }
        catch (JsonException)
        {
            throw Failed(FailureKind.Other, "it sent a message that Dr cannot read");
        }
    }

    private NodeException Failed(FailureKind kind, string reason) => new(_host, new Failure(kind, reason));

    private void Keep(ArrayBufferWriter<byte> kept, ReadOnlyMemory<byte> bytes) =>
        kept.Write(bytes.Span[..Math.Min(bytes.Length, _options.OutputLimit - kept.WrittenCount)]);

    private TReply Expect<TReply>(NodeMessage message)
        where TReply : NodeMessage =>
        message as TReply
        ?? throw Failed(FailureKind.Other, $"it sent {message.GetType().Name} instead of {typeof(TReply).Name}");
}
