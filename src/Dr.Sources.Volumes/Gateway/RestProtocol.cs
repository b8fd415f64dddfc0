using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Dr.Json;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>Answers the requests of restic's REST protocol, version 2.</summary>
/// <remarks>
/// restic's locks stay in memory, so a killed run leaves none, and reading needs no write access to the store. The cluster's lease
/// keeps a backup and a prune apart.
/// </remarks>
internal sealed class RestProtocol(ResticFiles files, GatewayRights rights)
{
    private const int LargestLock = 16 << 10;
    private const int MaxLocks = 100;

    private readonly ConcurrentDictionary<ResticFile, byte[]> _locks = new();

    public async Task AnswerAsync(
        HttpRequestHead request,
        HttpConnection connection,
        CancellationToken cancellationToken
    )
    {
        if (rights.Writer is { } writer)
        {
            await writer.RequireSameRepositoryAsync(cancellationToken);
        }

        var path = request.Path.Trim('/');
        if (request.Method == "GET" && ResticFile.IsFolder(path))
        {
            await ListAsync(path, connection, cancellationToken);
        }
        else if (ResticFile.Parse(path) is not { } file)
        {
            // A store has no directories to create.
            var creates = request.Method == "POST" && path.Length == 0;
            await connection.RespondAsync(creates ? HttpStatusCode.OK : HttpStatusCode.NotFound, cancellationToken);
        }
        else if (request.Method is "GET" or "HEAD")
        {
            await ReadAsync(file, request, connection, cancellationToken);
        }
        else
        {
            var isDone = await TryChangeAsync(file, request, connection.Body, cancellationToken);
            await connection.RespondAsync(isDone ? HttpStatusCode.OK : HttpStatusCode.Forbidden, cancellationToken);
        }
    }

    private async Task ListAsync(string type, HttpConnection connection, CancellationToken cancellationToken)
    {
        var sizes =
            type == ResticFile.Locks
                ? _locks.ToDictionary(one => one.Key, one => one.Value.LongLength)
                : await files.ListAsync(type, cancellationToken);
        var json = JsonSerializer.SerializeToUtf8Bytes(
            sizes.Select(one => new { Name = one.Key.Id, Size = one.Value }),
            DrJson.Line
        );
        var body = await connection.RespondAsync(
            HttpStatusCode.OK,
            json.Length,
            "Content-Type: application/vnd.x.restic.rest.v2\r\n",
            cancellationToken
        );
        await body.WriteAsync(json, cancellationToken);
    }

    private async Task ReadAsync(
        ResticFile file,
        HttpRequestHead request,
        HttpConnection connection,
        CancellationToken cancellationToken
    )
    {
        var held = _locks.GetValueOrDefault(file);
        if (
            (file.Type == ResticFile.Locks ? held?.Length : await files.FindSizeAsync(file, cancellationToken))
            is not { } size
        )
        {
            await connection.RespondAsync(HttpStatusCode.NotFound, cancellationToken);
        }
        else if (request.Method == "HEAD")
        {
            await connection.RespondAsync(HttpStatusCode.OK, size, "", cancellationToken);
        }
        else if (request.RangeOf(size) is var (offset, count))
        {
            await using var content = held is null
                ? await files.OpenAsync(file, offset, count, cancellationToken)
                : new MemoryStream(held, (int)offset, (int)count);
            var (status, header) = request.Range is null
                ? (HttpStatusCode.OK, "")
                : (HttpStatusCode.PartialContent, $"Content-Range: bytes {offset}-{offset + count - 1}/{size}\r\n");
            await content.CopyToAsync(
                await connection.RespondAsync(status, count, header, cancellationToken),
                1 << 17,
                cancellationToken
            );
        }
        else
        {
            await connection.RespondAsync(HttpStatusCode.RequestedRangeNotSatisfiable, cancellationToken);
        }
    }

    private async Task<bool> TryChangeAsync(
        ResticFile file,
        HttpRequestHead request,
        Stream body,
        CancellationToken cancellationToken
    )
    {
        switch (request.Method, file.Type)
        {
            case ("POST", ResticFile.Locks) when request.Length <= LargestLock && _locks.Count < MaxLocks:
                var content = new byte[request.Length];
                await body.ReadExactlyAsync(content, cancellationToken);
                _locks[file] = content;
                return true;
            case ("DELETE", ResticFile.Locks):
                _locks.TryRemove(file, out _);
                return true;
            case ("POST", var type) when rights.Writer is { } writer && rights.Types.Contains(type):
                await writer.PutAsync(file, body, cancellationToken);
                return true;
            case ("DELETE", var type) when rights.DeleteAsync is { } delete && rights.Types.Contains(type):
                await delete(file, cancellationToken);
                return true;
            default:
                return false;
        }
    }
}
