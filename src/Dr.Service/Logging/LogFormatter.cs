using System.Globalization;
using System.Text.Json;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Json;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Dr.Service.Logging;

/// <summary>Formats each event of the console logger as text or as one line of JSON.</summary>
internal sealed class LogFormatter(ProgramEnvironment environment, LogFormat format) : ConsoleFormatter(FormatterName)
{
    public const string FormatterName = "dr";

    private readonly Lock _writing = new();
    private readonly bool _isText =
        format == LogFormat.Text || (format == LogFormat.Auto && environment.IsErrorTerminal);

    public override void Write<TState>(
        in LogEntry<TState> logEntry,
        IExternalScopeProvider? scopeProvider,
        TextWriter textWriter
    )
    {
        // why: some libraries also number their events from 1000, and a filter would mistake them for Dr's
        var id = logEntry.Category.StartsWith("Dr", StringComparison.OrdinalIgnoreCase) ? logEntry.EventId.Id : 0;
        var level = logEntry.LogLevel == LogLevel.Information ? "info" : logEntry.LogLevel.Word();
        var text = logEntry.Formatter(logEntry.State, logEntry.Exception);
        // why: the lock keeps timestamps in order. textWriter is not used, because it can only reach System.Console, and does so later
        lock (_writing)
        {
            var time = environment.Clock.GetUtcNow().UtcDateTime;
            environment.Error.WriteLine(
                _isText
                    ? Text($"{time:yyyy-MM-dd HH:mm:ss}Z {level, -8} {id, 4}  {text}", logEntry.Exception)
                    : JsonSerializer.Serialize(
                        new
                        {
                            time,
                            level,
                            @event = id,
                            name = logEntry.EventId.Name,
                            source = logEntry.Category,
                            text,
                            values = Values(logEntry.State as IReadOnlyList<KeyValuePair<string, object?>> ?? []),
                            exception = logEntry.Exception?.ToString(),
                        },
                        DrJson.Line
                    )
            );
        }
    }

    // Continuation lines are indented.
    private static string Text(string line, Exception? exception) =>
        TerminalText
            .Escape(exception is null ? line : $"{line}\n{exception}")
            .Replace("\n", "\n    ", StringComparison.Ordinal);

    private static Dictionary<string, string?> Values(IReadOnlyList<KeyValuePair<string, object?>> state) =>
        state
            .Where(value => value.Key != "{OriginalFormat}")
            .ToDictionary(
                value => JsonNamingPolicy.CamelCase.ConvertName(value.Key),
                value => Convert.ToString(value.Value, CultureInfo.InvariantCulture)
            );
}
