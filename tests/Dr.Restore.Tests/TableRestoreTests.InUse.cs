using System.Diagnostics;
using Dr.Testing;
using Dr.Testing.Servers;
using MySqlConnector;

namespace Dr.Restore.Tests;

// The swap under writes, behind a lock, and with a kill.
public abstract partial class TableRestoreTests
{
    [Fact]
    public async Task Every_write_during_the_swap_passes_the_triggers_and_gets_a_new_id()
    {
        using var stop = new CancellationTokenSource();
        await using var connection = await _tables.Server.OpenAsync(_tables.Schema, cancellationToken: Cancellation);
        var ids = new List<long>();
        var writer = Task.Run(
            async () =>
            {
                for (var token = 1; !stop.IsCancellationRequested; token++)
                {
                    await using var insert = new MySqlCommand(
                        $"INSERT INTO host (name, token) VALUES ('a', {token})",
                        connection
                    );
                    await insert.ExecuteNonQueryAsync(Cancellation);
                    ids.Add(insert.LastInsertedId);
                }
            },
            Cancellation
        );

        await _tables.ReplaceAsync(0, "host");
        await stop.CancelAsync();
        await writer;

        Assert.Equal(ids, ids.Distinct());
        Assert.Equal($"{ids.Count}", await _tables.AskAsync("SELECT COUNT(*) FROM audit"));
        Assert.Equal("41", await _tables.AskAsync("SELECT GROUP_CONCAT(DISTINCT HEX(name)) FROM host WHERE token > 0"));
    }

    [Fact, Slow]
    public async Task An_open_transaction_is_named_and_does_not_stop_the_application()
    {
        var before = await _tables.DefinitionsAsync();
        await _tables.ExecuteAsync("UPDATE host SET name = 'changed'");
        await using var forgotten = await _tables.Server.OpenAsync(_tables.Schema, cancellationToken: Cancellation);
        await using var read = new MySqlCommand("BEGIN; SELECT * FROM instance", forgotten);
        await read.ExecuteNonQueryAsync(Cancellation);

        var restoring = _tables.ReplaceAsync(1, "host");
        while (!restoring.IsCompleted)
        {
            Assert.Equal(
                "changed",
                await _tables.AskAsync(
                    "SET lock_wait_timeout = 10; SELECT name FROM host, instance WHERE SLEEP(0.1) = 0"
                )
            );
        }

        Assert.Contains($"session {forgotten.ServerThread} of root", (await restoring).Error, StringComparison.Ordinal);
        await forgotten.CloseAsync();
        await _tables.AssertHostWorksAsync();
        await ResumeAsync();
        Assert.Equal(
            (before, "one"),
            (await _tables.DefinitionsAsync(), await _tables.AskAsync("SELECT name FROM host"))
        );
    }

    [Fact, Slow]
    public async Task A_kill_at_any_point_leaves_the_old_tables_or_the_new_ones()
    {
        var before = await _tables.DefinitionsAsync();
        var states = new HashSet<string?>();
        for (var (delay, hasEnded) = (0, false); !hasEnded; delay += 10 + (delay / 4))
        {
            await _tables.ExecuteAsync("UPDATE host SET name = 'changed'; INSERT IGNORE INTO account VALUES (2)");
            var start = new ProcessStartInfo(
                Path.Combine(AppContext.BaseDirectory, "dr-restore"),
                [.. _tables.Arguments("overwrite: replace", "host", "account"), "--verbose"]
            )
            {
                WorkingDirectory = _tables.Programs.Folder,
                RedirectStandardError = true,
                RedirectStandardOutput = true,
            };
            using var process = Process.Start(start)!;
            while (
                (await process.StandardError.ReadLineAsync(Cancellation))?.Contains(
                    "mysql/swap-tables",
                    StringComparison.Ordinal
                ) == false
            ) { }

            await Task.Delay(TimeSpan.FromMilliseconds(delay), TimeProvider.System, Cancellation);
            process.Kill();
            await process.WaitForExitAsync(Cancellation);
            await Waiting.UntilAsync(
                "the server has ended its statement",
                Waiting.WaitTimeout,
                async _ =>
                    await _tables.AskAsync(
                        $"SELECT COUNT(*) FROM {_tables.Server.Sessions} WHERE db = DATABASE() AND command = 'Query' AND id <> CONNECTION_ID()"
                    ) == "0",
                Cancellation
            );

            states.Add(await _tables.AskAsync("SELECT CONCAT(name, (SELECT COUNT(*) FROM account)) FROM host"));
            await _tables.AssertHostWorksAsync();
            hasEnded =
                process.ExitCode == 0
                || (await process.StandardError.ReadToEndAsync(Cancellation)).Contains(
                    "end mysql/check-foreign-keys",
                    StringComparison.Ordinal
                );
            await (hasEnded ? Task.CompletedTask : ResumeAsync());
            Assert.Equal(before, await _tables.DefinitionsAsync());
        }

        Assert.Equal(["changed2", "one1"], states.Order());
    }

    private Task ResumeAsync() =>
        _tables.RunAsync(
            0,
            "resume",
            new DirectoryInfo(_tables.Programs.PathOf("state/runs"))
                .GetDirectories()
                .MaxBy(run => run.GetFiles().Min(file => file.LastWriteTimeUtc))!
                .Name
        );
}
