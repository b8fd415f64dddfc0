using System.Text.Json.Nodes;
using Dr.Testing.Compatibility;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A <see cref="Kit.Stage"/> on a copy of the store and the keys of a release (<c>tests/released/README.md</c>).</summary>
internal sealed class ReleasedStage : IAsyncDisposable
{
    private readonly string _site;

    /// <param name="clusters">The lines of dr.yaml that differ between the releases.</param>
    public ReleasedStage(string release, string clusters = "clusters: [{name: lab}]")
    {
        _site = Release.Site(release);
        Stage = Stage.OfFrozen(_site);
        Stage.Environment["PATH"] =
            $"{Path.GetDirectoryName(StockTools.Restic)}:{Environment.GetEnvironmentVariable("PATH")}";
        // why another key: most sites lack their private one, and proofs and released holds are signed
        Stage.MakeKeys("own");
        File.WriteAllText(
            Stage.File("dr.yaml"),
            $$"""
            {{clusters}}
            store: {file: {directory: store} }
            signing: {key: own/signing.key, trusted: [keys/signing.pub.pem, own/signing.pub.pem]}
            identities: [keys/identity.age]
            state: state
            """
        );
    }

    public Stage Stage { get; }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>The committed original, which no test may change.</summary>
    public string Original(string name) => Path.Combine(_site, name);

    /// <summary>What the release printed with <c>--json</c>.</summary>
    public JsonObject Printed(string command) =>
        JsonNode.Parse(File.ReadAllText(Original($"{command}.json")))!.AsObject();

    /// <summary>Runs <c>dr-restore</c>, which must succeed.</summary>
    public async Task<ProgramResult> RestoreAsync(params string[] arguments) =>
        (await Stage.Restore(arguments).RunAsync(Cancellation)).AssertExitCode(0);

    /// <summary>Runs <c>dr-service</c>, which must succeed.</summary>
    public async Task<ProgramResult> ServiceAsync(params string[] arguments) =>
        (await Stage.Service(arguments).RunAsync(Cancellation)).AssertExitCode(0);

    public async Task<string> RunToolAsync(string program, params string[] arguments) =>
        (await StockTools.RunAsync(program, arguments, folder: Stage.Folder, cancellationToken: Cancellation))
            .Succeeded()
            .Output;

    /// <summary>Added fields are not a difference.</summary>
    public async Task AssertStillPrintedAsync(params string[] command)
    {
        var printed = (await RestoreAsync([.. command, "--json"])).Json;

        var released = Printed(command[0]);
        released.Remove("store");
        Assert.Empty(JsonFields.Values(released).Except(JsonFields.Values(printed)));
    }

    /// <summary>Fetches the point, and compares its files with those that the release fetched.</summary>
    public async Task AssertSameFetchAsync(params string[] options)
    {
        await RestoreAsync(["fetch", "latest", "--to", "fetched", .. options]);
        await RunToolAsync("env", "-C", "fetched", "sha256sum", "--check", Original("fetched.sha256"));
    }

    public ValueTask DisposeAsync() => Stage.DisposeAsync();
}
