using Dr.Application.Configuration;
using Dr.Application.Setup;
using Dr.Infrastructure.CommandLine;
using Dr.Randomness;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// An installation of Dr in a folder of its own: keys as <c>dr-service keygen</c> makes them, dr.yaml, a store of files, and five
/// machines to restore onto. Everything that was started in it has ended when it is disposed of.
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

    /// <summary>Variables that both programs get.</summary>
    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>What starts the programs in their place: <c>nsenter …</c>.</summary>
    public IReadOnlyList<string> Prefix { get; set; } = [];

    public static Stage Create(IReadOnlyList<string> endpoints)
    {
        var stage = new Stage();
        var recipient = stage.MakeKeys("keys");
        stage.Configure(_ => new Settings { Endpoints = endpoints, Recipients = [recipient] });
        return stage;
    }

    /// <summary>One that only reads: on a copy of a folder with <c>keys</c> and <c>store</c> as an earlier release left them.</summary>
    public static Stage OfFrozen(string folder)
    {
        var stage = new Stage();
        CopyFolder(Path.Combine(folder, "keys"), Path.Combine(stage.Folder, "keys"));
        CopyFolder(Path.Combine(folder, "store"), stage.Store);
        // why: version control keeps no such permissions, and an identity that others can read is refused
        System.IO.File.SetUnixFileMode(stage.Identity, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        stage.Configure(settings => settings with { Endpoints = ["http://127.0.0.1:1"], SigningKey = null });
        return stage;
    }

    /// <summary>Another one with the same keys, and a copy of what is stored; its machines are its own.</summary>
    public Stage Copy()
    {
        var copy = new Stage();
        CopyFolder(Path.Combine(Folder, "keys"), Path.Combine(copy.Folder, "keys"));
        CopyFolder(Store, copy.Store);
        copy.Configure(_ => Settings);
        return copy;
    }

    public string File(string name) => _folder.File(name);

    /// <summary>The folder of the run that was begun last.</summary>
    public string NewestRun => Directory.GetDirectories(File("state/runs")).Order(StringComparer.Ordinal).Last();

    /// <summary>Both keys in a folder of the stage, made without a program; the recipient of the new identity.</summary>
    public string MakeKeys(string folder) =>
        new NewKeyFiles(File(folder), TimeProvider.System, new SystemRandomSource())
            .Write(KeyKinds.Signing | KeyKinds.Identity)
            .Identity!.Recipient;

    /// <summary>What it has stored, read without a program: what only a program sees, such as a disk of its own, is not there.</summary>
    public ConfiguredPoints Points(string? store = null)
    {
        var surroundings = Surroundings.OfProcess();
        var configuration = DrConfiguration.Read(File("dr.yaml"), surroundings.Variable).Using(store);
        return new ConfiguredPoints(configuration, configuration.Clusters[0], surroundings);
    }

    public void Configure(Func<Settings, Settings> change)
    {
        Settings = change(Settings);
        System.IO.File.WriteAllText(File("dr.yaml"), Settings.Text());
    }

    /// <summary>A bucket of that server is the store from now on.</summary>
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
        new(program, Folder, arguments) { Environment = Environment, Prefix = Prefix };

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
