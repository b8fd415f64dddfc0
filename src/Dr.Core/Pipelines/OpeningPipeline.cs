using Dr.Errors;

namespace Dr.Pipelines;

/// <summary>
/// store → [tap: stored] → decrypt → decompress → [tap: plain] → consumer: the mirror image of <see cref="SealingPipeline"/>.
/// </summary>
/// <param name="stages">In sealing order.</param>
public sealed class OpeningPipeline(IReadOnlyList<IStage> stages)
{
    private const int CopyBuffer = 256 * 1024;

    /// <summary>Opens the stored bytes, hands the plain ones to the consumer and compares what was expected.</summary>
    /// <param name="what">The object, for messages.</param>
    /// <param name="stored">The stored bytes.</param>
    /// <param name="expected">
    /// What the manifest and the contents say; a null digest or size is not compared. The consumer may have seen every byte when a
    /// difference is found, so it MUST NOT act on them before this call has returned.
    /// </param>
    /// <param name="consume">Gets the plain bytes.</param>
    /// <param name="cancellationToken">Ends both sides.</param>
    /// <exception cref="IntegrityException">A stage found damage, or size or digest are not those expected.</exception>
    public async Task OpenAsync(
        string what,
        Stream stored,
        ExpectedDigests expected,
        Func<Stream, CancellationToken, Task> consume,
        CancellationToken cancellationToken
    )
    {
        using var storedTap = new DigestTap();
        using var plainTap = new DigestTap();
        var size = new SizeTap();
        try
        {
            await BoundedPipe.RunAsync(
                (sink, stop) => ReadStoredAsync(stored, sink, expected.StoredDigest is null ? null : storedTap, stop),
                (source, stop) =>
                    BoundedPipe.RunAsync(
                        (sink, inner) => OpenStagesAsync(source, sink, inner),
                        (plain, inner) =>
                            ConsumeAsync(
                                new TapStream(Tapped(plain, expected.PlainDigest is null ? null : plainTap), size),
                                consume,
                                inner
                            ),
                        stop,
                        BoundedPipe.SmallCapacity
                    ),
                cancellationToken
            );
        }
        catch (IntegrityException exception)
        {
            throw Damaged(what, exception);
        }

        expected.Check(what, storedTap, size, plainTap);
    }

    /// <summary>The same on the caller's thread, for stored bytes that are already on this machine.</summary>
    /// <remarks>
    /// For many small objects at once. Each call of <see cref="OpenAsync"/> blocks a thread while it waits for bytes, and allocates pipes.
    /// </remarks>
    /// <exception cref="IntegrityException">A stage found damage, or size or digest are not those expected.</exception>
    public void Open(string what, Stream stored, ExpectedDigests expected, Stream plain)
    {
        using var storedTap = new DigestTap();
        using var plainTap = new DigestTap();
        var size = new SizeTap();
        try
        {
            var opened = OpenStages(Tapped(stored, expected.StoredDigest is null ? null : storedTap));
            opened[^1].CopyTo(new TapStream(Tapped(plain, expected.PlainDigest is null ? null : plainTap), size));
            if (opened.Exists(stream => stream.ReadByte() >= 0))
            {
                throw TrailingBytes();
            }

            // Returns the decompressor's buffers to their pool.
            opened[^1].Dispose();
        }
        catch (IntegrityException exception)
        {
            throw Damaged(what, exception);
        }

        expected.Check(what, storedTap, size, plainTap);
    }

    private static IntegrityException Damaged(string what, IntegrityException exception) =>
        new($"{what} is damaged: {exception.Message}", exception.Hint, exception);

    private static IntegrityException TrailingBytes() =>
        new(
            "unexpected bytes follow the end of the data",
            "verify the point with `dr-restore verify POINT`, and restore from another point"
        );

    private static async Task ReadStoredAsync(
        Stream stored,
        Stream sink,
        DigestTap? tap,
        CancellationToken cancellationToken
    ) => await stored.CopyToAsync(Tapped(sink, tap), CopyBuffer, cancellationToken);

    private static Stream Tapped(Stream stream, ITap? tap) => tap is null ? stream : new TapStream(stream, tap);

    private List<Stream> OpenStages(Stream source)
    {
        var opened = new List<Stream> { source };
        foreach (var stage in stages.Reverse())
        {
            opened.Add(stage.Open(opened[^1]));
        }

        return opened;
    }

    private async Task OpenStagesAsync(Stream source, Stream sink, CancellationToken cancellationToken)
    {
        var opened = OpenStages(source);
        await opened[^1].CopyToAsync(sink, CopyBuffer, cancellationToken);

        // A stage may finish before its upstream ends. Trailing bytes were not written by Dr, or hide a truncation.
        var rest = new byte[1];
        foreach (var stream in opened)
        {
            if (await stream.ReadAsync(rest, cancellationToken) != 0)
            {
                throw TrailingBytes();
            }
        }
    }

    private static async Task ConsumeAsync(
        Stream plain,
        Func<Stream, CancellationToken, Task> consume,
        CancellationToken cancellationToken
    )
    {
        await consume(plain, cancellationToken);
        var rest = new byte[1];
        if (await plain.ReadAsync(rest, cancellationToken) != 0)
        {
            throw new InvalidOperationException("the consumer left bytes behind, so nothing was verified");
        }
    }
}
