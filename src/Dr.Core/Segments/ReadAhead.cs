namespace Dr.Segments;

/// <summary>Reads ahead, and reports a failure only when its turn comes: damage further on must not stop a reader that ends before it.</summary>
internal static class ReadAhead
{
    public static async IAsyncEnumerable<TResult> InOrderAsync<T, TResult>(
        IEnumerable<T> items,
        Func<T, Task<TResult>> read,
        int atOnce
    )
    {
        var started = new Queue<Task<TResult>>();
        using var next = items.GetEnumerator();
        try
        {
            while (true)
            {
                while (started.Count < atOnce && next.MoveNext())
                {
                    started.Enqueue(read(next.Current));
                }

                if (!started.TryDequeue(out var first))
                {
                    yield break;
                }

                yield return await first;
            }
        }
        finally
        {
            await ((Task)Task.WhenAll(started)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var unused in started.Where(task => task.IsCompletedSuccessfully))
            {
                (await unused as IDisposable)?.Dispose();
            }
        }
    }
}
