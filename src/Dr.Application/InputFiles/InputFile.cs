using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Recovery;

namespace Dr.Application.InputFiles;

/// <summary>
/// The file of <c>--from-file</c>. A plain file is read in place. A pipe, a compressed file or re-encoded text is first converted into a
/// private copy, so that a damaged file is refused before the restore changes anything.
/// </summary>
/// <param name="scratchRoot">The folder for such copies; only asked for if one is needed.</param>
public sealed class InputFile(Func<string> scratchRoot) : IDisposable
{
    // A pipe, an archive in a compressed file, UTF-16 and cleaning. The limit stops archives that contain themselves.
    private const int MaxConversions = 6;
    private ScratchFolder? _scratch;
    private bool _isOnlyCopy;

    /// <exception cref="DrException">It cannot be read, is damaged, or has a format that Dr does not restore.</exception>
    public async Task<RestoreSource> OpenAsync(string path, CancellationToken cancellationToken)
    {
        var current = path;
        await using (var file = PlainFile.Open(path))
        {
            if (!file.CanSeek)
            {
                _isOnlyCopy = true;
                current = await ConvertAsync(path, to => file.CopyToAsync(to, cancellationToken));
            }
        }

        for (
            var count = 0;
            count < MaxConversions && ConversionOf(PlainFile.Head(current), path) is { } convert;
            count++
        )
        {
            await using var file = PlainFile.Open(current);
            current = await ConvertAsync(path, to => convert(file, to, cancellationToken));
        }

        try
        {
            // why: a pipe cannot be read again, so its copy is the file from which the run resumes
            return PlainFile.Recognise(current, _isOnlyCopy || current == path ? null : path);
        }
        catch (DrException refused) when (_isOnlyCopy)
        {
            throw new DrException(
                refused.Code,
                refused.Message.Replace(current, path, StringComparison.Ordinal),
                refused.Hint
            );
        }
    }

    /// <summary>Runs a restore from this file. If it does not finish, the copy of a pipe stays for <c>resume</c>.</summary>
    public async Task<RestoreReport> KeepDuringAsync(Func<Task<RestoreReport>> restore)
    {
        if (_isOnlyCopy)
        {
            _scratch!.Keep();
        }

        var report = await restore();
        if (report.Origin.File is { } file)
        {
            ScratchFolder.RemoveKept(file);
        }

        return report;
    }

    public void Dispose() => _scratch?.Dispose();

    private static Func<FileStream, Stream, CancellationToken, Task>? ConversionOf(byte[] head, string name)
    {
        if (Compression.Of(head) is { } compression)
        {
            return (from, to, token) =>
                DecodeAsync(name, compression.Name, () => compression.UnpackAsync(from, to, token));
        }

        if (DumpText.Utf16Of(head) is { } utf16)
        {
            return (from, to, token) =>
                DecodeAsync(
                    name,
                    "UTF-16",
                    () => Encoding.CreateTranscodingStream(from, utf16, Encoding.UTF8).CopyToAsync(to, token)
                );
        }

        return DumpText.NeedsCleaning(head) ? (from, to, token) => DumpText.CleanAsync(from, head, to, token) : null;
    }

    private static async Task DecodeAsync(string name, string format, Func<Task> decode)
    {
        try
        {
            await decode();
        }
        catch (DrException refused)
        {
            throw new DrException(refused.Code, $"cannot restore {name}: {refused.Message}", refused.Hint);
        }
        // why any kind: decoders report damaged input with all sorts of exceptions
        catch (Exception exception) when (exception is not OperationCanceledException && !FullDisk.Caused(exception))
        {
            throw new IntegrityException(
                $"{name} is truncated or damaged: it cannot be read as {format} to its end: {exception.Message}",
                "copy the file again, or use another backup",
                exception
            );
        }
    }

    /// <summary>Writes the next copy under the name of the original, in place of the previous copy.</summary>
    private async Task<string> ConvertAsync(string original, Func<Stream, Task> write)
    {
        _scratch ??= ScratchFolder.Create(scratchRoot());
        var path = _scratch.FileFor(original);
        await using (var file = LocalFiles.Create($"{path}.part"))
        {
            await write(file);
        }

        File.Move($"{path}.part", path, overwrite: true);
        return path;
    }
}
