using System.Text;
using Dr.Application.Configuration;
using Dr.Service.Logging;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests.Telemetry;

/// <summary>The commands in docs/reference/logs.md.</summary>
public sealed class LogPageTests
{
    [Fact]
    public async Task The_documented_filter_finds_its_event_among_other_events_and_systemd_lines()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(MetricsPage.Root, "docs/reference/logs.md"));
        var (failed, command) = (Block(page, "json"), Block(page, "sh"));
        var journal = $"""
            Starting dr-service.service - Dr: backup and disaster recovery of a Kubernetes cluster...
            {failed.Replace("1102", "1100")}
            {failed}
            dr-service.service: Deactivated successfully.
            """;
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(journal));

        var run = await StockTools.RunAsync("bash", ["-c", $"journalctl() {{ cat; }}\n{command}"], input);

        Assert.Equal(
            "backup of production failed after 12.4 s: no member answers; check the network\n",
            run.Succeeded().Output
        );
    }

    [Fact]
    public void No_library_log_line_uses_one_of_our_event_ids()
    {
        using var log = new StringWriter();
        var environment = Unattended.At("", new FakeTimeProvider()) with { Error = log };
        var formatter = new LogFormatter(environment, LogFormat.Json);
        var number = new EventId(1102, "Failed");
        foreach (var source in new[] { "Quartz.Core.QuartzScheduler", "dr-service" })
        {
            formatter.Write(
                new LogEntry<string>(LogLevel.Error, source, number, source, null, (text, _) => text),
                null,
                TextWriter.Null
            );
        }

        var written = log.ToString().TrimEnd().Split('\n');
        Assert.Contains("\"event\":0,\"name\":\"Failed\"", written[0], StringComparison.Ordinal);
        Assert.Contains("\"event\":1102", written[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(LogFormat.Text, "2000-01-01 00:00:00Z info     1001  dr-service is shutting down")]
    [InlineData(
        LogFormat.Json,
        """{"time":"2000-01-01T00:00:00Z","level":"info","event":1001,"name":"ServiceEnding","source":"dr-service","text":"dr-service is shutting down","values":{"program":"dr-service"}}"""
    )]
    public void The_console_logger_writes_the_documented_line(LogFormat format, string expected)
    {
        using var log = new StringWriter();
        var formatter = new LogFormatter(Unattended.At("", new FakeTimeProvider()) with { Error = log }, format);
        using var loggers = LoggerFactory.Create(logging =>
            logging
                .AddConsole(console => console.FormatterName = formatter.Name)
                .Services.AddSingleton<ConsoleFormatter>(formatter)
        );

        loggers.CreateLogger("dr-service").ServiceEnding("dr-service");

        Assert.Equal($"{expected}\n", log.ToString());
    }

    private static string Block(string page, string language) => page.Split($"```{language}\n")[1].Split("\n```")[0];
}
