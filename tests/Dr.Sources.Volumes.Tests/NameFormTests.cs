using Dr.Restore;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>Each form of a name in each command. <c>shop</c> stands for the namespace of the fixture.</summary>
[Slow]
public sealed class NameFormTests(SharedApiServer servers) : IAsyncLifetime
{
    private const string ClaimObject = "kind: PersistentVolumeClaim";
    private const string ListedFile = "volumes:shop/data/uploads/logo";

    private static readonly string[] s_claim =
    [
        "pvc/shop/data",
        "pvc/data -n shop",
        "pvc/shop/data -n namespace/shop",
        "volumes:shop/data",
        "volumes:shop/data -n shop",
    ];

    private static readonly string[] s_database = ["shop/data:/app.db", "pvc/shop/data:/app.db"];

    private readonly List<string> _failures = [];
    private VolumeFixture _fixture = null!;
    private string _point = "";

    public async ValueTask InitializeAsync()
    {
        _fixture = await VolumeFixture.StartAsync(servers);
        _fixture.AddObjects();
        await _fixture.AddAsync("data");
        await _fixture.ShellAsync(
            "cd data; mkdir uploads; echo first >uploads/logo; sqlite3 app.db 'CREATE TABLE orders AS SELECT 4711'"
        );
        _point = await _fixture.BackUpAsync();
    }

    [Fact]
    public async Task The_commands_that_read_take_every_form()
    {
        string[] files =
        [
            "pvc/shop/data/uploads/logo",
            "pvc/data/uploads/logo -n shop",
            "volumes:shop/data/uploads/logo",
            "shop/data/uploads/logo",
        ];
        string[] objects = ["pvc/shop/data", "pvc/data -n shop", "objects:PersistentVolumeClaim/shop/data"];

        await ExpectAsync(["get {0}", "get latest {0}", $"get {_point} {{0}}"], files, 0, "first");
        await ExpectAsync(["get {0}", "get latest {0}"], objects, 0, ClaimObject);
        await ExpectAsync(["get {0}"], ["pvc/shop/data"], 0, "write pvc/shop/data/");
        await ExpectAsync(["get {0}"], ["namespace/shop"], 0, "kind: Namespace");
        await ExpectAsync(["ls {0}"], [.. s_claim, "shop/data", "data -n shop"], 0, ListedFile);
        await ExpectAsync(["ls latest {0}"], ["pvc/shop/data/", "shop/data", "pvc/shop/data/uploads"], 0, ListedFile);
        await ExpectAsync(["ls latest {0}"], objects, 0, "objects:PersistentVolumeClaim/shop/data");
        await ExpectAsync(["ls {0}"], s_database, 0, "volumes:shop/data/app.db");
        await ExpectAsync(["diff latest latest {0}"], ["pvc/shop/data/", "shop/data"], 0, "compared: volumes");
        await ExpectAsync(["history {0}"], ["pvc/shop/data", "shop/data", "shop", .. s_database], 0, "");
        await ExpectAsync(
            ["get {0} --table orders"],
            [.. s_claim, .. s_database, "namespace/shop", "shop", "shop/data", "-n shop", "latest volumes:shop"],
            0,
            "4711"
        );
        await ExpectAsync(["status -n {0} --json"], ["shop", "namespace/shop"], null, "shop/data");
        await ExpectAsync(
            ["get {0}", "ls {0}", "sql {0}", "history {0}"],
            ["release/shop/gitea"],
            2,
            "write namespace/shop"
        );

        Assert.True(_failures.Count == 0, string.Join("\n", _failures));
    }

    [Fact]
    public async Task The_commands_that_write_take_a_whole_claim_and_guess_nothing()
    {
        var options = $"--from latest --dry-run --kubeconfig {(await servers.GetAsync()).Kubeconfig}";
        string[] commands = [$"rollback {{0}} {options}", $"restore {{0}} {options}"];

        await ExpectAsync(commands, [.. s_database, "shop/data", "pvc/shop/data/uploads"], 2, "write pvc/shop/data");
        await ExpectAsync(commands, ["shop"], 2, "write namespace/shop");
        await ExpectAsync([commands[1]], ["release/shop/gitea"], 2, "rollback release/shop/gitea");
        await ExpectAsync([commands[0]], ["release/shop/gitea", "release/gitea -n shop"], null, "release/");
        foreach (var command in commands)
        {
            var (code, _) = await RunAsync(string.Format(null, command, s_claim[0]));
            await ExpectAsync([command], s_claim, code, "data");
        }

        Assert.True(_failures.Count == 0, string.Join("\n", _failures));
    }

    [Fact]
    public async Task Without_a_point_the_newest_state_is_read()
    {
        const string File = "pvc/shop/data/uploads/logo";
        var space = _fixture.Space;
        await _fixture.ShellAsync(
            "echo second >data/uploads/logo; sqlite3 data/app.db 'INSERT INTO orders VALUES (2)'"
        );
        var backup = await _fixture.RunAsync(
            0,
            $"dr-service backup production -n namespace/{space} --accept pvc/{space}/data --json"
        );

        await ExpectAsync(["get {0}", $"get {{0}} --at {backup.Json["at"]}"], [File], 0, "second");
        await ExpectAsync(["get latest {0}", $"get {_point[^6..]} {{0}}"], [File], 0, "first");
        await ExpectAsync(["ls {0}"], ["", "latest", _point, _point[..8], _point[^6..], _point[^2..]], 0, "volumes:");
        await ExpectAsync(["get {0}"], ["", "latest"], 2, "needs the name");
        await ExpectAsync(["sql {0}"], ["", "latest", "pvc/data"], 2, "no database on a volume is named");

        Assert.True(_failures.Count == 0, string.Join("\n", _failures));
        foreach (var (words, rows) in new[] { (space, 2), ($"-n {space}", 2), ($"latest namespace/{space}", 1) })
        {
            Assert.Equal(
                $"{rows}",
                await _fixture.ShellWithDrAsync($"dr-restore sql {words} -- 'SELECT count(*) FROM orders'")
            );
        }
    }

    public ValueTask DisposeAsync()
    {
        _fixture.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <param name="exitCode">Null for any.</param>
    private async Task ExpectAsync(string[] commands, string[] forms, int? exitCode, string text)
    {
        foreach (var line in commands.SelectMany(command => forms.Select(form => string.Format(null, command, form))))
        {
            var (code, output) = await RunAsync(line);
            if (code != (exitCode ?? code) || !output.Contains(text, StringComparison.Ordinal))
            {
                _failures.Add($"{line}: exit code {code}: {output}");
            }
        }
    }

    private async Task<(int ExitCode, string Output)> RunAsync(string line)
    {
        var words = line.Replace("shop", _fixture.Space).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var run = await _fixture.Programs.RunAsync(RestoreProgram.RunAsync, words);
        return (run.ExitCode, (run.Out + run.Error).Replace(_fixture.Space, "shop"));
    }
}
