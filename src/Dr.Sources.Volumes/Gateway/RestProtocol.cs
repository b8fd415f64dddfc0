using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Dr.Json;
using Dr.Pipelines;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>Answers the requests of restic's REST protocol, version 2.</summary>
/// <remarks>
/// restic's locks stay in memory, so a killed run leaves none, and reading needs no write access to the store. Dr's own lease
/// keeps a backup and a prune apart.
/// </remarks>
internal sealed class RestProtocol(ResticFiles files, GatewayRights rights)
{
    private const int LargestLock = 16 << 10;
    private const int MaxLocks = 100;

    private readonly ConcurrentDictionary<ResticFile, byte[]> _locks = new();

    public async Task AnswerAsync(HttpExchange exchange, CancellationToken cancellationToken)
    {
        if (rights.Writer is { } writer)
        {
            await writer.RequireSameRepositoryAsync(cancellationToken);
        }

        var request = exchange.Request;
        var path = exchange.Path;
        if (request.HttpMethod == "GET" && ResticFile.IsFolder(path))
        {
            await ListAsync(path, exchange, cancellationToken);
        }
        else if (ResticFile.Parse(path) is not { } file)
        {
            await exchange.RespondAsync(HttpStatusCode.NotFound, cancellationToken);
        }
        else if (request.HttpMethod is "GET" or "HEAD")
        {
            await ReadAsync(file, exchange, cancellationToken);
        }
        else
        {
            var isDone = await TryChangeAsync(file, request, cancellationToken);
            await exchange.RespondAsync(isDone ? HttpStatusCode.OK : HttpStatusCode.Forbidden, cancellationToken);
        }
    }

    private async Task ListAsync(string type, HttpExchange exchange, CancellationToken cancellationToken)
    {
        var sizes =
            type == ResticFile.Locks
                ? _locks.ToDictionary(pair => pair.Key, pair => pair.Value.LongLength)
                : await files.ListAsync(type, cancellationToken);
        foreach (var (file, content) in rights.Overlay.Where(pair => pair.Key.Type == type))
        {
            sizes[file] = content.Length;
        }

        var json = JsonSerializer.SerializeToUtf8Bytes(
            sizes.Select(size => new { Name = size.Key.Id, Size = size.Value }),
            DrJson.Line
        );
        var response = await exchange.RespondAsync(HttpStatusCode.OK, json.Length, cancellationToken);
        response.ContentType = "application/vnd.x.restic.rest.v2";
        await response.OutputStream.WriteAsync(json, cancellationToken);
    }

    private async Task ReadAsync(ResticFile file, HttpExchange exchange, CancellationToken cancellationToken)
    {
        var held = _locks.GetValueOrDefault(file) ?? rights.Overlay.GetValueOrDefault(file);
        if (
            (
                held is not null || file.Type == ResticFile.Locks
                    ? held?.Length
                    : await files.FindSizeAsync(file, cancellationToken)
            )
            is not { } size
        )
        {
            await exchange.RespondAsync(HttpStatusCode.NotFound, cancellationToken);
        }
        else if (exchange.Request.HttpMethod == "HEAD")
        {
            await exchange.RespondAsync(HttpStatusCode.OK, size, cancellationToken);
        }
        else if (exchange.RangeOf(size) is var (offset, count))
        {
            await (
                file.Type == ResticFile.Data && rights.Reads is { } reads
                    ? reads.RunAsync(count, () => SendAsync(offset, count, size, reads), cancellationToken)
                    : SendAsync(offset, count, size, null)
            );
        }
        else
        {
            await exchange.RespondAsync(HttpStatusCode.RequestedRangeNotSatisfiable, cancellationToken);
        }

        async Task SendAsync(long offset, long count, long total, ITap? tap)
        {
            await using var content = held is null
                ? await files.OpenAsync(file, offset, count, cancellationToken)
                : new MemoryStream(held, (int)offset, (int)count);
            var isPartial = exchange.Range is not null;
            var response = await exchange.RespondAsync(
                isPartial ? HttpStatusCode.PartialContent : HttpStatusCode.OK,
                count,
                cancellationToken
            );
            if (isPartial)
            {
                response.Headers["Content-Range"] = $"bytes {offset}-{offset + count - 1}/{total}";
            }

            await using var observed = tap is null ? null : new TapStream(content, tap);
            await (observed ?? content).CopyToAsync(response.OutputStream, 1 << 17, cancellationToken);
        }
    }

    private async Task<bool> TryChangeAsync(
        ResticFile file,
        HttpListenerRequest request,
        CancellationToken cancellationToken
    )
    {
        switch (request.HttpMethod, file.Type)
        {
            case ("POST", ResticFile.Locks)
                when request.ContentLength64 is >= 0 and <= LargestLock && _locks.Count < MaxLocks:
                var content = new byte[request.ContentLength64];
                await request.InputStream.ReadExactlyAsync(content, cancellationToken);
                _locks[file] = content;
                return true;
            case ("DELETE", ResticFile.Locks):
                _locks.TryRemove(file, out _);
                return true;
            case ("POST", var type) when rights.Writer is { } writer && rights.Types.Contains(type):
                await writer.PutAsync(file, request.InputStream, request.ContentLength64, cancellationToken);
                return true;
            case ("DELETE", var type) when rights.DeleteAsync is { } delete && rights.Types.Contains(type):
                await delete(file, cancellationToken);
                return true;
            default:
                return false;
        }
    }
}
