using System.Diagnostics;
using System.Text.Json;
using Dr.Bench.Measuring;

namespace Dr.Bench.Comparisons;

/// <summary>The environment that all contenders share: keys, a configuration, a scratch folder and a store, all on one disk.</summary>
/// <param name="source">The lines of dr.yaml that define the source.</param>
/// <param name="tools">Additional environment variables for the scripts.</param>
internal sealed class BenchEnvironment(
    BenchSettings settings,
    string source,
    IReadOnlyDictionary<string, string> tools,
    TimeProvider clock
)
{
    public string Log { get; } = Path.Join(settings.Work, "contenders.log");

    public string Store { get; } = Path.Join(settings.Work, "store");

    public string Configuration { get; } = Path.Join(settings.Work, "dr.yaml");

    private string Keys => Path.Join(settings.Work, "keys");

    private string Scratch => Path.Join(settings.Work, "scratch");

    /// <summary>The clusters in dr.yaml. All have the same source.</summary>
    public IReadOnlyList<string> Clusters { get; init; } = ["bench"];

    /// <summary>Further lines of dr.yaml.</summary>
    public string More { get; init; } = "";

    /// <summary>Creates new keys and a new configuration.</summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(Log, "", cancellationToken);
        Empty(Keys);
        using var keys = JsonDocument.Parse(
            await OutputAsync(settings.Service, ["keygen", "--to", Keys, "--json"], cancellationToken)
        );
        var identity = keys.RootElement.GetProperty("identity");
        var signing = keys.RootElement.GetProperty("signing");
        Recipient = identity.GetProperty("recipient").GetString()!;
        Identity = identity.GetProperty("identityFile").GetString()!;
        await File.WriteAllTextAsync(
            Configuration,
            $"""
            clusters:
            {string.Concat(Clusters.Select(name => $"  - name: {name}\n{source}\n    recipients: [\"{Recipient}\"]\n"))}
            store:
              file:
                directory: {Store}
            signing:
              key: {signing.GetProperty("keyFile").GetString()}
              trusted: [{signing.GetProperty("publicKeyFile").GetString()}]
            identities: [{Identity}]
            state: {Path.Join(settings.Work, "state")}
            {More}
            """,
            cancellationToken
        );
        Clear();
    }

    public string Recipient { get; private set; } = "";

    public string Identity { get; private set; } = "";

    /// <summary>Environment variables for the scripts.</summary>
    public Dictionary<string, string> Environment =>
        new(tools)
        {
            ["SCRATCH"] = Scratch,
            ["STORE"] = Store,
            ["RECIPIENT"] = Recipient,
            ["IDENTITY"] = Identity,
        };

    public Command Script(string name, string what) =>
        new(name, what, ["bash", Path.Join(settings.Contenders, $"{name}.sh")]);

    public Command Backup { get; } =
        new(
            "dr-service backup",
            "one pass, sealed, signed, synced to disk, read back and compared",
            [settings.Service, "backup", "bench", "--config", Path.Join(settings.Work, "dr.yaml"), "--quiet", "--json"]
        );

    public MeasuredProcess Measured => new(Log, clock);

    /// <summary>Empties scratch and store and waits until the disk is idle, so that a run is not slowed by the previous one.</summary>
    public void Clear()
    {
        Empty(Store);
        // Otherwise the next backup reports that the earlier points have vanished.
        Empty(Path.Join(settings.Work, "state"));
        ClearScratch();
    }

    /// <summary>Like <see cref="Clear"/>, but keeps the store.</summary>
    public void ClearScratch()
    {
        Empty(Scratch);
        using var sync = Process.Start("sync");
        sync.WaitForExit();
    }

    public long StoredBytes() =>
        new[] { Scratch, Store }
            .SelectMany(folder => new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories))
            .Sum(file => file.Length);

    public static void Empty(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        Directory.CreateDirectory(folder);
    }

    /// <summary>Runs a program and returns its standard output.</summary>
    /// <exception cref="BenchException">It failed.</exception>
    public static async Task<string> OutputAsync(
        string program,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    )
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, UseShellExecute = false }
        )!;
        var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode == 0
            ? output.Trim()
            : throw new BenchException($"{program} {string.Join(' ', arguments)} exited with {process.ExitCode}");
    }

    /// <summary>Starts <c>dr-service run</c>, with its output in the log.</summary>
    public Process StartService() =>
        Process.Start(
            "/bin/sh",
            ["-c", "log=$0; exec \"$@\" >>\"$log\" 2>&1", Log, settings.Service, "run", "--config", Configuration]
        );
}
