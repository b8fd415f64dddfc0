using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Dr.Application.Configuration;
using Dr.Application.Tools;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Sandboxes;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Setup.Keys;
using Dr.Signing;
using Dr.Stores;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Tools;

public sealed class ToolTests
{
    [Theory]
    [InlineData("/bin/etcd", "3.5.16", "3.5.30", true, "")]
    [InlineData("/bin/etcd", "3.6.1", "3.5.30", true, "")]
    [InlineData("/bin/etcd", "3.5.16", "3.6.4", true, "Warning tools.outdated")]
    [InlineData("/bin/etcd", "1.9.0", "v1.34.3+rke2r1", false, "Warning tools.outdated")]
    [InlineData(null, null, "3.6.4", true, "Warning tools.missing")]
    [InlineData(null, null, "3.6.4", false, "Notice tools.missing")]
    public void A_missing_or_older_program_is_reported(
        string? path,
        string? own,
        string live,
        bool isRequired,
        string expected
    ) =>
        Assert.Equal(
            expected,
            string.Concat(
                RequiredPrograms
                    .Evaluate(
                        [
                            new RequiredProgram("etcd", "proofs", path, "")
                            {
                                Version = own,
                                IsRequired = isRequired,
                                ProvesPart = "etcd",
                            },
                        ],
                        new Dictionary<string, string> { ["etcd"] = live }
                    )
                    .Select(finding => $"{finding.Severity} {finding.Code}")
            )
        );

    [Fact]
    public async Task Only_programs_that_a_trusted_key_has_signed_are_installed_from_the_store()
    {
        var (cancellation, environment) = (TestContext.Current.CancellationToken, ProgramEnvironment.OfProcess());
        using var folder = TestFolder.Create("tools");
        new NewKeyFiles(folder.File("keys"), environment.Clock, environment.Random).Write(KeyKinds.Signing);
        var configuration = DrConfiguration.Parse(
            $"{{clusters: [{{name: a}}], store: {{file: {{directory: {folder.SubFolder("store")}}}}}, state: state, signing: {{key: keys/signing.key, trusted: [keys/signing.pub.pem]}}}}",
            folder.File("dr.yaml"),
            environment.Variable
        );
        using var trusted = new ConfiguredKeys(configuration, environment.Variable).ReadSigningKey();
        using var foreign = SigningKey.New(environment.Random);
        var (cluster, time) = (configuration.Clusters[0], environment.Clock.GetUtcNow());

        Assert.Null(await StoreAsync("first", "first", trusted));
        Assert.IsType<IntegrityException>(await StoreAsync("second", "second", foreign));
        Assert.IsType<IntegrityException>(await StoreAsync("third", "replaced", trusted));

        Assert.Equal(
            "first",
            await File.ReadAllTextAsync(Path.Combine(cluster.Proof.FolderOf("etcd")!, "etcd"), cancellation)
        );

        Assert.Null(await StoreAsync("fourth", "fourth", trusted));
        File.Delete(Directory.GetFiles(folder.File("store/a/tools"), "*.gz").Max()!);
        Assert.IsType<IntegrityException>(
            await StoredTools.UpdateAsync(configuration, cluster, environment, cancellation)
        );

        async Task<DrException?> StoreAsync(string signed, string stored, SigningKey key)
        {
            var packed = new MemoryStream();
            await using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
            {
                gzip.Write(Encoding.ASCII.GetBytes(stored));
            }

            var tool = new Tool(
                "etcd",
                null,
                "node",
                Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(signed))),
                signed.Length
            );
            await StoredTools.PutAsync(
                ConfiguredStore.Open(configuration.Store, environment),
                new StoreLayout("", cluster.Name),
                new ToolSet(cluster.Name, time += TimeSpan.FromSeconds(1), ServerPrograms.Machine, [tool]),
                new Dictionary<string, byte[]> { ["etcd"] = packed.ToArray() },
                key,
                cancellation
            );
            return await StoredTools.UpdateAsync(configuration, cluster, environment, cancellation);
        }
    }
}
