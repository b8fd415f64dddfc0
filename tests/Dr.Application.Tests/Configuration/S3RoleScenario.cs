using Amazon.S3;
using Dr.Application.Configuration;
using Dr.Infrastructure.S3;
using Dr.Testing.Points;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Application.Tests.Configuration;

/// <summary>A bucket with versions and Object Lock, the four users of deploy/s3, and the rights that its files give them.</summary>
public abstract class S3RoleScenario : IAsyncLifetime
{
    private readonly List<IDisposable> _opened = [];

    /// <summary>The bucket, opened as its owner, who is not one of the four users.</summary>
    public S3StoreOptions Options { get; private set; } = null!;

    /// <summary>Keys, and the store as the owner of the bucket sees it.</summary>
    public PointFixture Lab { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Options = await SetAsync(TestContext.Current.CancellationToken);
        var store = S3TestStores.Open(Options);
        Lab = new PointFixture(store);
        _opened.AddRange([store, Lab]);
    }

    /// <summary>Creates the bucket and the users.</summary>
    protected abstract Task<S3StoreOptions> SetAsync(CancellationToken cancellationToken);

    protected static string Deployed(string name) => Path.Combine(Dr.Testing.Servers.Lab.Root, "deploy", "s3", name);

    /// <summary>The store as one of the four sees it.</summary>
    public S3ObjectStore As(string role, S3ObjectLock? objectLock = null)
    {
        var store = S3TestStores.Open(Options with { Profile = role, ObjectLock = objectLock });
        _opened.Add(store);
        return store;
    }

    /// <summary>The dr.yaml of a machine with that role's keys and the lab's keys. It locks stored objects for a day.</summary>
    public DrConfiguration Configure(string role)
    {
        var folder = TestFolder.Create(role);
        _opened.Add(folder);
        WriteSecret("signing.key", Lab.SigningKey.ToSecretPem());
        WriteSecret("signing.pub.pem", Lab.SigningKey.Public.ToPem());
        WriteSecret("identity.age", Lab.Identity.ToSecretText());
        File.WriteAllText(
            folder.File("dr.yaml"),
            $"""
            clusters:
              - name: {Lab.Layout.Cluster}
            store:
              prefix: {Lab.Layout.Prefix}
              s3:
                bucket: {Options.Bucket}
                endpoint: {Options.Endpoint}
                pathStyle: true
                profile: {role}
                conditionalPuts: {(Options.ConditionalPuts is S3ConditionalPuts.None ? "none" : "all")}
                objectLock:
                  mode: governance
                  days: 1
            signing:
              key: signing.key
              trusted: [signing.pub.pem]
            identities: [identity.age]
            state: state
            """
        );
        return DrConfiguration.Read(folder.File("dr.yaml"), _ => null);

        void WriteSecret(string name, string text)
        {
            File.WriteAllText(folder.File(name), text);
            File.SetUnixFileMode(folder.File(name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    /// <summary>The plain SDK client with a role's keys, as an attacker who stole them would use it.</summary>
    public AmazonS3Client Thief(string role) => S3TestStores.Client(Options.Endpoint!, role);

    public virtual ValueTask DisposeAsync()
    {
        _opened.ForEach(store => store.Dispose());
        return ValueTask.CompletedTask;
    }
}

/// <summary>One bucket policy for all four users.</summary>
public sealed class RadosRoleScenario(SharedRadosGateway shared) : S3RoleScenario
{
    protected override async Task<S3StoreOptions> SetAsync(CancellationToken cancellationToken)
    {
        var gateway = await shared.GetAsync();
        var options = await S3TestStores.BucketAsync(gateway, objectLock: true, cancellationToken);
        await Task.WhenAll(
            S3TestStores.Roles.Select(role =>
                gateway.CreateUserAsync(role, S3TestStores.SecretOf(role), cancellationToken)
            )
        );
        var script = Deployed("bucket-policy");
        var printed = await StockTools.RunAsync(script, [options.Bucket], cancellationToken: cancellationToken);
        using var client = gateway.CreateClient();
        await client.PutBucketPolicyAsync(options.Bucket, printed.Succeeded().Output, cancellationToken);
        // why: this server ignores If-None-Match in a versioned bucket
        return options with { ConditionalPuts = S3ConditionalPuts.None };
    }
}

/// <summary>One policy per user: MinIO accepts a bucket policy, but does not apply it to named users.</summary>
public class MinioRoleScenario(SharedMinio shared) : S3RoleScenario
{
    protected virtual string Policies => Deployed("");

    protected SharedMinio Server => shared;

    protected override async Task<S3StoreOptions> SetAsync(CancellationToken cancellationToken)
    {
        var minio = await shared.GetAsync();
        var options = await S3TestStores.BucketAsync(minio, objectLock: true, cancellationToken);
        await minio.CreateRolesAsync(Policies, options.Bucket, cancellationToken);
        return options;
    }
}

/// <summary>The policies of the last release, on a server of its own because the users have the same names.</summary>
public sealed class ReleasedRoleScenario() : MinioRoleScenario(new SharedMinio())
{
    protected override string Policies => Deployed("../../tests/released/d63d2245/s3");

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await Server.DisposeAsync();
    }
}
