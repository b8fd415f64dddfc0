using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Dr.Randomness;
using Dr.Setup.Keys;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// An installation of Dr in its own folder: keys as <c>dr-service keygen</c> creates them, dr.yaml, a file store, and five machines to
/// restore onto. Disposing of it stops everything that was started in it.
/// </summary>
internal sealed class Stage : IAsyncDisposable
{
    public const string Cluster = "production";
    private readonly TestFolder _folder = TestFolder.Create("stage");

    private Stage()
    {
        Machines = new Machines(_folder.SubFolder("machines"));
        _folder.SubFolder("store");
        Settings = new Settings { Endpoints = [] };
    }

    public string Folder => _folder.Path;

    public string Store => Path.Combine(Folder, "store");

    public string Identity => Path.Combine(Folder, "keys", "identity.age");

    public string TrustedKey => Path.Combine(Folder, "keys", "signing.pub.pem");

    public Machines Machines { get; }

    public Settings Settings { get; private set; }

    /// <summary>Environment variables for both programs.</summary>
    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>A wrapper command for the programs: <c>nsenter …</c>.</summary>
    public IReadOnlyList<string> Prefix { get; set; } = [];

    public static Stage Create(IReadOnlyList<string> endpoints)
    {
        var stage = new Stage();
        var recipient = stage.MakeKeys("keys");
        stage.Configure(_ => new Settings { Endpoints = endpoints, Recipients = [recipient] });
        return stage;
    }

    /// <summary>
    /// An installation for reading only, on a copy of a folder with the <c>keys</c> and <c>store</c> of an earlier release.
    /// </summary>
    public static Stage OfFrozen(string folder)
    {
        var stage = new Stage();
        CopyFolder(Path.Combine(folder, "keys"), Path.Combine(stage.Folder, "keys"));
        CopyFolder(Path.Combine(folder, "store"), stage.Store);
        // why: git does not keep these permissions, and an identity that others can read is refused
        System.IO.File.SetUnixFileMode(stage.Identity, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        stage.Configure(settings => settings with { Endpoints = ["http://127.0.0.1:1"], SigningKey = null });
        return stage;
    }

    /// <summary>Creates another installation with the same keys, a copy of the store, and its own machines.</summary>
    public Stage Copy()
    {
        var copy = new Stage();
        CopyFolder(Path.Combine(Folder, "keys"), Path.Combine(copy.Folder, "keys"));
        CopyFolder(Store, copy.Store);
        copy.Configure(_ => Settings);
        return copy;
    }

    public string File(string name) => _folder.File(name);

    /// <summary>The folder of the most recently started run.</summary>
    public string NewestRun => Directory.GetDirectories(File("state/runs")).Order(StringComparer.Ordinal).Last();

    /// <summary>Creates both keys in-process in a folder of the stage, and returns the recipient of the new identity.</summary>
    public string MakeKeys(string folder) =>
        new NewKeyFiles(File(folder), TimeProvider.System, new SystemRandomSource())
            .Write(KeyKinds.Signing | KeyKinds.Identity)
            .Identity!.Recipient;

    /// <summary>Reads the store in-process. It cannot see what only the programs see, such as a privately mounted disk.</summary>
    public ConfiguredPoints Points(string? store = null)
    {
        var environment = ProgramEnvironment.OfProcess();
        var configuration = DrConfiguration.Read(File("dr.yaml"), environment.Variable).Using(store);
        return new ConfiguredPoints(configuration, configuration.Clusters[0], environment);
    }

    public void Configure(Func<Settings, Settings> change)
    {
        Settings = change(Settings);
        System.IO.File.WriteAllText(File("dr.yaml"), Settings.Text());
    }

    /// <summary>Switches the store to a bucket on that server.</summary>
    public async Task<string> UseAsync(RadosGateway gateway, CancellationToken cancellationToken, Uri? endpoint = null)
    {
        var bucket = await gateway.CreateBucketAsync(cancellationToken: cancellationToken);
        Environment["AWS_ACCESS_KEY_ID"] = gateway.AccessKey;
        Environment["AWS_SECRET_ACCESS_KEY"] = gateway.SecretKey;
        Configure(settings => settings.InBucket(bucket, endpoint ?? gateway.Endpoint));
        return bucket;
    }

    /// <summary>Makes both programs fail if their live objects exceed this size, which shows that larger data is streamed.</summary>
    public void LimitHeap(int mebibytes) => Environment["DOTNET_GCHeapHardLimit"] = $"{(long)mebibytes << 20:x}";

    public ProgramCall Service(params string[] arguments) => Call(ProgramCall.Service, arguments);

    public ProgramCall Restore(params string[] arguments) => Call(ProgramCall.Restore, arguments);

    public Task<ProgramResult> BackUpAsync(CancellationToken cancellationToken) =>
        Service("backup", Cluster, "--json").RunAsync(cancellationToken);

    public ProgramCall RunOf(string point = "latest") =>
        Restore("run", point, "--inventory", Machines.Inventory, "--yes", "--json");

    public async ValueTask DisposeAsync()
    {
        await Machines.DisposeAsync();
        _folder.Dispose();
    }

    private ProgramCall Call(string program, string[] arguments) =>
        new(program, Folder, arguments)
        {
            Environment = arguments is ["check", ..]
                ? new Dictionary<string, string>(Environment)
                {
                    ["PATH"] =
                        $"{Environment.GetValueOrDefault("PATH") ?? System.Environment.GetEnvironmentVariable("PATH")}:{StockTools.ProofPath}",
                }
                : Environment,
            Prefix = Prefix,
        };

    private static void CopyFolder(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            System.IO.File.Copy(file, copy);
            System.IO.File.SetUnixFileMode(copy, System.IO.File.GetUnixFileMode(file));
        }
    }
}
