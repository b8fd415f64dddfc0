using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>
/// Streams a consistent snapshot of all objects of one type, in pages, holding one object at a time. Objects are in etcd key order:
/// <c>namespace/name</c> by byte. If the list expires, it restarts with larger pages, and finally with a single page.
/// </summary>
/// <remarks>
/// The Accept header may ask for partial objects. The server drops an open page after a minute, so the consumer must not stall.
/// The inconsistent token that servers offer with 410 is never used.
/// </remarks>
public sealed class ObjectList(
    ApiClient client,
    ResourceType type,
    string? space = null,
    string accept = ApiRequest.Json
)
{
    private const int MaxAttempts = 8;
    private const int MaxBrokenPages = 20;
    private const int Growth = 4;

    // An unpaginated list has no token that could expire.
    private const int PagedAttempts = 3;

    private readonly string _attempted = $"list {type.Name}{(space is null ? "" : $" of {space}")}";

    /// <exception cref="ClusterException">The list failed; the objects returned so far are incomplete.</exception>
    public async IAsyncEnumerable<ListEvent> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var why = "";
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            yield return new ListStarted(attempt, why);
            var cursor = new ListCursor(LimitOf(attempt));
            await using var pages = ReadPagesAsync(cursor, cancellationToken).GetAsyncEnumerator(cancellationToken);
            while (true)
            {
                try
                {
                    if (!await pages.MoveNextAsync())
                    {
                        break;
                    }
                }
                catch (ListBrokenException broken)
                {
                    why = broken.Message;
                    break;
                }

                yield return pages.Current;
                if (pages.Current is ListEnded)
                {
                    yield break;
                }
            }
        }

        throw new ClusterException(
            ClusterErrorKind.Expired,
            $"cannot {_attempted} on {ClusterErrorMap.Name(client.Server)}: {MaxAttempts} attempts failed, the last one because {why}",
            "try again when the API server and etcd are less busy, and check how often etcd is compacted"
        );
    }

    /// <summary>Projects each object. The results must be small enough to keep in memory.</summary>
    /// <exception cref="ClusterException">The list failed.</exception>
    public async Task<IReadOnlyList<T>> SelectAsync<T>(Func<JsonObject, T> make, CancellationToken cancellationToken)
    {
        var made = new List<T>();
        await foreach (var what in ReadAsync(cancellationToken))
        {
            switch (what)
            {
                // Earlier objects belong to a failed attempt.
                case ListStarted:
                    made.Clear();
                    break;
                case ListedObject listed:
                    made.Add(make(listed.ToJson()));
                    break;
            }
        }

        return made;
    }

    private async IAsyncEnumerable<ListEvent> ReadPagesAsync(
        ListCursor cursor,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        do
        {
            await foreach (var item in ReadPageAsync(cursor, cancellationToken))
            {
                yield return item;
            }
        } while (cursor.Continue.Length > 0);

        yield return new ListEnded(cursor.ResourceVersion, cursor.Pages);
    }

    /// <summary>Reads one page, resuming it if the connection breaks.</summary>
    private async IAsyncEnumerable<ListedObject> ReadPageAsync(
        ListCursor cursor,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        for (var broken = 0; ; broken++)
        {
            using var response = await OpenAsync(cursor, cancellationToken);
            var page = new ListPageReader(response.ReadAsync);
            for (var skip = cursor.OfThisPage; ; skip--)
            {
                var isObject = await StepAsync(page, cursor, response, broken, cancellationToken);
                if (isObject is null)
                {
                    break;
                }

                if (isObject is false)
                {
                    EndPage(cursor, page);
                    yield break;
                }

                if (skip <= 0)
                {
                    cursor.CountObject();
                    yield return new ListedObject(type, page.Current);
                }
            }
        }
    }

    /// <summary>True at an object, false at the end of the page, null if the page broke and must be requested again.</summary>
    private async ValueTask<bool?> StepAsync(
        ListPageReader page,
        ListCursor cursor,
        ApiResponse response,
        int broken,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await page.MoveNextAsync();
        }
        catch (Exception e)
            when (e is JsonException or IOException or HttpRequestException or OperationCanceledException)
        {
            GoOnOrThrow(e, cursor, response, broken, cancellationToken);
            return null;
        }
    }

    private async Task<ApiResponse> OpenAsync(ListCursor cursor, CancellationToken cancellationToken)
    {
        var path = ApiPath.With(
            ApiPath.Of(type, space),
            ("limit", cursor.Limit?.ToString(CultureInfo.InvariantCulture)),
            ("continue", cursor.Continue.Length > 0 ? cursor.Continue : null)
        );
        try
        {
            var request = ApiRequest.Get(_attempted, path) with { Accept = accept };
            return await client.OpenAsync(request, cancellationToken);
        }
        catch (ClusterException e) when (e.Kind == ClusterErrorKind.Expired)
        {
            throw new ListBrokenException("the list's resource version expired");
        }
    }

    private static void EndPage(ListCursor cursor, ListPageReader page)
    {
        if (!cursor.Fits(page.Metadata))
        {
            throw new ListBrokenException("a page had a different resource version than the earlier pages");
        }

        cursor.EndPage(page.Metadata, page.Bytes);
    }

    private void GoOnOrThrow(
        Exception e,
        ListCursor cursor,
        ApiResponse response,
        int broken,
        CancellationToken cancellationToken
    )
    {
        var failure = e is JsonException ? new IOException($"the list is cut off: {e.Message}", e) : e;
        failure = client.Translate(_attempted, failure, response, cancellationToken);
        if (failure is not ClusterException { IsUnreachable: true } || broken >= MaxBrokenPages)
        {
            throw failure;
        }

        client.Traffic.CountOutage();
        if (!cursor.IsRepeatable)
        {
            throw new ListBrokenException("the connection broke in the first page, which has no continue token");
        }
    }

    private int? LimitOf(int attempt) =>
        !client.Capabilities.ListPages || attempt > PagedAttempts
            ? null
            : client.Options.PageSize * (int)Math.Pow(Growth, attempt - 1);
}
