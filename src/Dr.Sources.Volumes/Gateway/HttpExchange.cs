using System.Globalization;
using System.Net;

namespace Dr.Sources.Volumes.Gateway;

/// <summary>One request of restic, and its response.</summary>
internal sealed class HttpExchange
{
    private readonly HttpListenerContext _context;

    public HttpExchange(HttpListenerContext context)
    {
        _context = context;
        // why: HttpListener also sends the status of a response that is aborted, and the default is 200
        context.Response.StatusCode = (int)HttpStatusCode.ServiceUnavailable;
    }

    public HttpListenerRequest Request => _context.Request;

    /// <summary>Without the query, and without slashes around it.</summary>
    public string Path => (Request.RawUrl ?? "").Split('?')[0].Trim('/');

    public string? Range => Request.Headers["Range"];

    /// <summary>Whether the status can no longer be changed.</summary>
    public bool HasResponded { get; private set; }

    /// <summary>The requested bytes, limited to a file of that size; null if the range is invalid or begins after the end.</summary>
    public (long Offset, long Count)? RangeOf(long size) =>
        (Range ?? "bytes=0-").Split('=', '-') is ["bytes", var first, var last]
        && Number(first) is { } offset
        && (last.Length == 0 ? size - 1 : Number(last)) is { } end
        && offset <= Math.Min(end, size - 1)
            ? (offset, Math.Min(end, size - 1) - offset + 1)
            : null;

    /// <summary>Skips the rest of the request, so that restic gets the status instead of a broken connection.</summary>
    /// <returns>Takes the headers and the body.</returns>
    public async Task<HttpListenerResponse> RespondAsync(
        HttpStatusCode status,
        long length,
        CancellationToken cancellationToken
    )
    {
        await Request.InputStream.CopyToAsync(Stream.Null, cancellationToken);
        HasResponded = true;
        (_context.Response.StatusCode, _context.Response.ContentLength64) = ((int)status, length);
        return _context.Response;
    }

    public Task RespondAsync(HttpStatusCode status, CancellationToken cancellationToken) =>
        RespondAsync(status, 0, cancellationToken);

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
