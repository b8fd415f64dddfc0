using System.Text;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>ls, get and diff on points of a real API server, its etcd and a database.</summary>
[Collection(Lanes.Objects)]
public sealed class BrowseTests(SharedMariaDb databases)
{
    private const string Password = "correct-horse-battery";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact, Slow]
    public async Task Diff_shows_exactly_what_changed_and_get_returns_the_old_values_to_the_stock_tools()
    {
        await using var server = await ApiServer.StartAsync(new ApiServerOptions { Controllers = [] }, Cancellation);
        await using var objects = ObjectStage.Create(server, withEtcd: true);
        var (stage, database) = (objects.Stage, await databases.GetAsync());
        var schema = await database.CreateSchemaAsync(cancellationToken: Cancellation);
        await database.ExecuteAsync(
            """
            CREATE TABLE host (id INT PRIMARY KEY, name VARCHAR(40), data BLOB); CREATE TABLE host_label (id INT PRIMARY KEY);
            INSERT INTO host VALUES (1, 'größe;\n', 0xFF00), (2, 'two', NULL); INSERT INTO host_label VALUES (7)
            """,
            schema,
            Cancellation
        );
        stage.Configure(settings =>
            settings with
            {
                MySql = [.. DatabaseStage.Access(database, database.Root), $"schemas: [{schema}]"],
            }
        );
        await KubectlAsync(server, "create namespace shop");
        await KubectlAsync(server, "-n shop create configmap settings --from-literal=colour=red");
        await KubectlAsync(server, "-n shop create configmap settings-2 --from-literal=colour=red");
        await KubectlAsync(server, $"-n shop create secret generic db --from-literal=password={Password}");
        await server.Etcd.Gateway.PutAsync("/app/flag", "old\n\u0001", Cancellation);
        await server.Etcd.Gateway.PutAsync("/app/same", "same", Cancellation);
        var first = (string)(await stage.BackUpAsync(Cancellation)).AssertExitCode(0).Json["id"]!;
        await KubectlAsync(server, """-n shop patch configmap settings --patch={"data":{"colour":"blue"}}""");
        await KubectlAsync(server, """-n shop patch secret db --patch={"stringData":{"password":"new"}}""");
        await server.Etcd.Gateway.PutAsync("/app/flag", "new", Cancellation);
        await server.Etcd.Gateway.PutAsync("/app/same", "same", Cancellation);
        await database.ExecuteAsync("UPDATE host SET name = 'changed' WHERE id = 1", schema, Cancellation);
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        var diff = (await RunAsync(stage, "diff", first, "latest", "--patch", "--json")).AssertExitCode(0);

        // The API server renews its own leases.
        Assert.Equal(
            [
                "changed etcd:/app/flag",
                "changed etcd:/registry/configmaps/shop/settings",
                "changed etcd:/registry/secrets/shop/db",
                $"changed mysql:{schema}.host",
                "changed objects:ConfigMap/shop/settings",
            ],
            Changes(diff).Where(change => !change.Contains("leases/", StringComparison.Ordinal))
        );
        Assert.Contains(
            "-  colour: red\n+  colour: blue\n",
            (string)diff.Json["changes"]!.AsArray()[^1]!["patch"]!,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(Password, diff.Output, StringComparison.Ordinal);

        var yaml = (await RunAsync(stage, "get", first, "objects:ConfigMap/shop/settings")).AssertExitCode(0).Output;
        await server.ApplyAsync(yaml, Cancellation);
        await KubectlAsync(server, "-n shop delete configmap settings-2");
        Assert.Equal("red", await KubectlAsync(server, "-n shop get configmap settings -o jsonpath={.data.colour}"));
        Assert.Equal(
            ["changed objects:ConfigMap/shop/settings", "removed objects:ConfigMap/shop/settings-2"],
            Changes((await RunAsync(stage, "diff", "latest", "live", "--json")).AssertExitCode(0))
        );
        Assert.Equal("old\n\u0001", (await RunAsync(stage, "get", first, "etcd:/app/flag")).AssertExitCode(0).Output);

        var copy = await database.CreateSchemaAsync(cancellationToken: Cancellation);
        await File.WriteAllTextAsync(
            stage.File("host.sql"),
            (await RunAsync(stage, "get", first, $"mysql:{schema}.host")).AssertExitCode(0).Output,
            Cancellation
        );
        await database.LoadAsync(stage.File("host.sql"), copy, Cancellation);
        Assert.Equal(
            "größe;\nFF00|two",
            await database.ScalarAsync(
                "SELECT GROUP_CONCAT(name, COALESCE(HEX(data), '') ORDER BY id SEPARATOR '|') FROM host",
                copy,
                Cancellation
            )
        );
        Assert.Equal(
            "host",
            await database.ScalarAsync(
                "SELECT GROUP_CONCAT(TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE()",
                copy,
                Cancellation
            )
        );

        var table = Assert.Single(
            (await RunAsync(stage, "ls", first, $"mysql:{schema}.host", "--json")).AssertExitCode(0).Json[
                "items"
            ]!.AsArray()
        )!;
        Assert.Equal(2, (int)table["rows"]!);
        Assert.InRange((int)table["size"]!, 50, 200);
        Assert.EndsWith(
            "objects:ConfigMap/shop/settings\n",
            (await RunAsync(stage, "ls", first, "objects:configmaps/shop/settings")).AssertExitCode(0).Output,
            StringComparison.Ordinal
        );
        (await RunAsync(stage, "get", first, "objects:ConfigMap/shop/setings")).AssertError(
            2,
            "objects:ConfigMap/shop/settings,"
        );
        Assert.Empty(
            (await RunAsync(stage, "get", first, "etcd:/registry/secrets/shop/db"))
                .AssertError(2, "--show-secrets")
                .Output
        );
        Assert.Contains(
            Password,
            (await RunAsync(stage, "get", first, "etcd:/registry/secrets/shop/db", "--show-secrets"))
                .AssertExitCode(0)
                .Output,
            StringComparison.Ordinal
        );
    }

    [Fact, Slow]
    public async Task Encrypted_Secrets_are_decrypted_with_the_captured_key_and_are_written_nowhere_else()
    {
        using var folder = TestFolder.Create("encryption");
        var key = Convert.ToBase64String(new byte[32]);
        await File.WriteAllLinesAsync(
            folder.File("encryption.yaml"),
            [
                "apiVersion: apiserver.config.k8s.io/v1",
                "kind: EncryptionConfiguration",
                $"resources: [{{resources: [secrets], providers: [{{aescbc: {{keys: [{{name: lab, secret: \"{key}\"}}]}}}}]}}]",
            ],
            Cancellation
        );
        await using var server = await ApiServer.StartAsync(
            new ApiServerOptions
            {
                Controllers = [],
                ExtraFlags = [$"--encryption-provider-config={folder.File("encryption.yaml")}"],
            },
            Cancellation
        );
        await using var objects = ObjectStage.Create(server, withEtcd: true);
        var stage = objects.Stage;
        stage.CanProve(kubernetes: Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver")));
        string[] keys =
        [
            $"recipients: [{stage.MakeKeys("escrow")}]",
            "hosts: [{name: here, kind: local}]",
            $"bundles: {{api: {{host: here, paths: [{folder.File("encryption.yaml")}]}}}}",
        ];
        stage.Configure(settings => settings with { Keys = [.. settings.Keys, .. keys] });
        await KubectlAsync(server, $"create secret generic db --from-literal=password={Password}");
        await KubectlAsync(server, "create secret generic other --from-literal=password=other");
        (await stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync(server, "delete secret db other");
        await File.WriteAllLinesAsync(
            stage.File("same.yaml"),
            [$"cluster: {Stage.Cluster}", $"objects: {{kubeconfig: {server.Kubeconfig}}}"],
            Cancellation
        );
        string[] run =
        [
            "run",
            "latest",
            "--inventory",
            "same.yaml",
            "--select",
            "Secret/default/db",
            "--with-secrets",
            "--yes",
            "--json",
        ];

        (await RunAsync(stage, run)).AssertError(12, "encrypted with lab");
        stage.Configure(settings => settings with { Identity = $"{settings.Identity}, escrow/identity.age" });
        var restored = (await RunAsync(stage, run)).AssertExitCode(0);

        Assert.Equal(1, (int)restored.Json["objects"]!["secrets"]!);
        var encoded = Convert.ToBase64String(Encoding.UTF8.GetBytes(Password));
        Assert.Equal(encoded, await KubectlAsync(server, "get secrets -o jsonpath={.items[*].data.password}"));
        Assert.All(
            Directory
                .GetFiles(stage.Folder, "*", SearchOption.AllDirectories)
                .Select(File.ReadAllText)
                .Append(restored.Output + restored.Error),
            text =>
                Assert.False(
                    text.Contains(encoded, StringComparison.Ordinal)
                        || text.Contains(Password, StringComparison.Ordinal)
                )
        );
        var name = $"keys:api{folder.File("encryption.yaml")}";
        (await RunAsync(stage, "get", "latest", name)).AssertError(2, "--show-secrets");
        Assert.Contains(
            key,
            (await RunAsync(stage, "get", "latest", name, "--show-secrets")).AssertExitCode(0).Output,
            StringComparison.Ordinal
        );
    }

    private static Task<ProgramResult> RunAsync(Stage stage, params string[] arguments) =>
        stage.Restore(arguments).RunAsync(Cancellation);

    private static async Task<string> KubectlAsync(ApiServer server, string line) =>
        (await server.KubectlAsync(line.Split(' '), Cancellation)).Succeeded().Output;

    private static IEnumerable<string> Changes(ProgramResult diff) =>
        diff.Json["changes"]!.AsArray().Select(one => $"{one!["change"]} {one["part"]}:{one["name"]}");
}
