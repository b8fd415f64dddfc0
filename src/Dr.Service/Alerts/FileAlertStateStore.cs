using System.Text.Json;
using Dr.Findings;
using Dr.Json;
using Dr.Service.Logging;
using Microsoft.Extensions.Logging;

namespace Dr.Service.Alerts;

/// <summary>Alert state in a file, for a single instance.</summary>
internal sealed class FileAlertStateStore(string path, ILogger logger) : IAlertStateStore
{
    private AlertState? _memory;
    private byte[] _written = [];

    public Alert? Problem { get; private set; }

    public async Task<AlertState?> ChangeAsync(
        Func<AlertState, Task<AlertState>> change,
        CancellationToken cancellationToken
    )
    {
        _memory = await change(_memory ?? Read());
        Problem = Write(_memory) is { } problem
            ? new Alert(
                Severity.Warning,
                Codes.Alerts.NotWritten,
                "",
                $"cannot write {path}, so a restart would send every alert again: {problem}",
                "check the free disk space and the owner of the directory"
            )
            : null;
        return _memory;
    }

    // A missing or unreadable file gives an empty state: a duplicate is better than a lost alert.
    private AlertState Read()
    {
        try
        {
            return File.Exists(path)
                ? JsonSerializer.Deserialize<AlertState>(File.ReadAllBytes(path), DrJson.Options) ?? new AlertState()
                : new AlertState();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            logger.AlertsForgotten(path, exception.Message);
            return new AlertState();
        }
    }

    // Writes atomically, and only if the state changed.
    private string? Write(AlertState memory)
    {
        var bytes = DrJson.ToBytes(memory);
        if (bytes.AsSpan().SequenceEqual(_written))
        {
            return null;
        }

        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllBytes($"{path}.new", bytes);
            File.Move($"{path}.new", path, overwrite: true);
            _written = bytes;
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }
}
