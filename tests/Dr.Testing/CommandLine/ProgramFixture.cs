using System.Text;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.FileSystem;
using Dr.Modules.Sources;
using Dr.Randomness;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Xunit;

namespace Dr.Testing.CommandLine;

/// <summary>A folder with keys, a real file store and a dr.yaml, in which programs run through their real entry point.</summary>
public sealed class ProgramFixture : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private readonly TestFolder _folder;

    public ProgramFixture(string name)
    {
        _folder = TestFolder.Create(name);
        var store = new FileSystemStoreOptions { Root = _folder.SubFolder("store") };
        Points = new PointFixture(new FileSystemObjectStore(store, TimeProvider.System, new SystemRandomSource()));
        WriteSecret("signing.key", Points.SigningKey.ToSecretPem());
        Write("signing.pub.pem", Points.SigningKey.Public.ToPem());
        WriteSecret("identity.age", Points.Identity.ToSecretText() + "\n");
        Write("dr.yaml", Configuration);
    }

    public PointFixture Points { get; }

    public string Folder => _folder.Path;

    /// <summary>Whether the programs behave as if they ran in a terminal.</summary>
    public bool IsTerminal { get; set; }

    /// <summary>The terminal width in columns.</summary>
    public int Width { get; set; } = 120;

    /// <summary>The user's input.</summary>
    public string Typed { get; set; } = "";

    /// <summary>Defaults to the clock of the points. Tests with real servers need the system clock.</summary>
    public TimeProvider? Clock { get; set; }

    /// <summary>Null: the built-in sources.</summary>
    public IReadOnlyList<ISourceModule>? Modules { get; init; }

    public Dictionary<string, string> Variables { get; } = new(FullOutput.Variables);

    /// <summary>A complete configuration whose etcd is unreachable.</summary>
    public string Configuration =>
        $"""
            clusters:
              - name: production
                etcd:
                  endpoints: [http://127.0.0.1:1]
                recipients: [{Points.Identity.Recipient}]
            store:
              prefix: dr
              file:
                directory: store
            signing:
              key: signing.key
              trusted: [signing.pub.pem]
            identities: [identity.age]
            state: state

            """;

    public string PathOf(string name) => _folder.File(name);

    public void Write(string name, string text) => File.WriteAllText(PathOf(name), text);

    public void WriteSecret(string name, string text)
    {
        Write(name, text);
        File.SetUnixFileMode(PathOf(name), OwnerOnly);
    }

    /// <summary>Replaces text in the configuration. The text must be present.</summary>
    public void Reconfigure(string from, string to)
    {
        var text = File.ReadAllText(PathOf("dr.yaml"));
        Assert.Contains(from, text, StringComparison.Ordinal);
        Write("dr.yaml", text.Replace(from, to, StringComparison.Ordinal));
    }

    /// <param name="program">The entry point.</param>
    /// <param name="arguments">The command line.</param>
    public async Task<ProgramRun> RunAsync(
        Func<IReadOnlyList<string>, ProgramEnvironment, Task<int>> program,
        params string[] arguments
    )
    {
        using var output = new StringWriter();
        using var raw = new MemoryStream();
        using var error = new StringWriter();
        var environment = new ProgramEnvironment
        {
            Out = output,
            RawOut = raw,
            Error = error,
            In = new StringReader(Typed),
            IsOutTerminal = IsTerminal,
            IsErrorTerminal = IsTerminal,
            IsInTerminal = IsTerminal,
            Width = Width,
            Directory = Folder,
            Overrides = Modules ?? [],
            Variable = name =>
                Variables.GetValueOrDefault(name)
                ?? (name == "PATH" && arguments is ["check", ..] ? StockTools.ProofPath : null),
            Clock = Clock ?? Points.Clock,
            Random = new SystemRandomSource(),
        };
        var code = await program(arguments, environment);
        return new ProgramRun(code, output + Encoding.UTF8.GetString(raw.ToArray()), error.ToString());
    }

    public void Dispose()
    {
        Points.Dispose();
        _folder.Dispose();
    }
}
