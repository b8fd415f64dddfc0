using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary><c>history</c> and <c>restore</c> against a real API server with its namespace controller.</summary>
[Collection(Lanes.Objects)]
public sealed class TargetedRestoreTests : ShopCluster
{
    private const string Password = "correct-horse-battery";

    [Fact, Slow]
    public async Task A_deleted_namespace_returns_as_it_was_just_before_its_deletion()
    {
        using var service = await Objects.FollowAsync(Cancellation);
        await KubectlAsync("""-n shop patch configmap settings --patch={"data":{"colour":"blue"}}""");
        await KubectlAsync($$$"""-n shop patch secret login --patch={"stringData":{"password":"{{{Password}}}"}}""");
        await KubectlAsync("""-n shop patch basket full --type=merge --patch={"spec":{"items":2}}""");
        await KubectlAsync(
            """-n shop patch basket full --type=merge --subresource=status --patch={"status":{"paid":true}}"""
        );
        await KubectlAsync(
            """-n shop patch service web --subresource=status --patch={"status":{"conditions":[{"type":"A","status":"True"}]}}"""
        );
        await KubectlAsync($"-n shop create configmap late --from-literal=password={Password}");
        await KubectlAsync("-n shop delete configmap obsolete");
        // It waits for two segments, so the next deletion is not taken for a part of the same command.
        (await RunAsync("restore namespace/shop --dry-run")).AssertExitCode(0);
        await KubectlAsync("-n shop label configmap late team=web");
        await KubectlAsync("delete namespace shop");

        var restored = (await RunAsync("restore namespace/shop --before-deletion --yes --json")).AssertExitCode(3);

        Assert.Equal($"late={Password} settings=blue", await SettingsAsync("shop"));
        Assert.Equal(Password, await PasswordAsync("shop"));
        Assert.Equal(
            "2,30080",
            await KubectlAsync(
                "-n shop get basket/full service/web -o jsonpath={.items[0].spec.items},{.items[1].spec.ports[0].nodePort}"
            )
        );
        Assert.Equal("true", await KubectlAsync("-n shop get basket/full -o jsonpath={.status.paid}"));
        Assert.Equal(
            ["ConfigMap/shop/obsolete"],
            restored.Json["rows"]!
                .AsArray()
                .Where(row => $"{row!["state"]}" != "reached")
                .Select(row => $"{row!["name"]}")
        );

        var history = (await RunAsync("history ns/shop --patch --json")).AssertExitCode(0);
        var changes = Changes(history);

        Assert.Equal(
            [
                "changed ConfigMap/shop/settings",
                "changed Secret/shop/login",
                "changed Basket/shop/full",
                "created ConfigMap/shop/late",
                "deleted ConfigMap/shop/obsolete",
                "changed ConfigMap/shop/late",
                "deleted Namespace/shop",
            ],
            changes.Take(7).Select(change => $"{change["change"]} {change["name"]}")
        );
        Assert.Contains("-  colour: red\n+  colour: blue\n", $"{changes[0]["patch"]}", StringComparison.Ordinal);
        Assert.Null(changes[1]["patch"]);
        Assert.Contains("+  items: 2\n", $"{changes[2]["patch"]}", StringComparison.Ordinal);
        Assert.Equal(
            2,
            Changes(await RunAsync("history bk/full -n shop --all --json"))
                .TakeWhile(change => $"{change["change"]}" == "changed")
                .Count()
        );
        Assert.DoesNotContain(Password, history.Output + restored.Output + restored.Error, StringComparison.Ordinal);

        // The moment that the history prints is just before its change.
        var before = $"{history.Json["entries"]![0]!["before"]}";
        Assert.Contains(
            "colour: red",
            (await RunAsync($"get latest cm/settings -n shop {before}")).AssertExitCode(0).Output,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            Password,
            (await RunAsync("get latest cm/late -n shop --at now")).AssertExitCode(0).Output,
            StringComparison.Ordinal
        );
        (await RunAsync($"restore cm/settings -n shop {before} --yes")).AssertExitCode(3);
        Assert.EndsWith("settings=blue", await SettingsAsync("shop"), StringComparison.Ordinal);
        (await RunAsync($"restore configmaps secret/typo -n shop {before} --overwrite --yes")).AssertError(
            2,
            "all objects of that type"
        );
        var pasted = await RunAsync($"restore configmaps shop/settings {before} --overwrite --dry-run --json");
        Assert.Equal(
            "configmaps/shop/settings",
            $"{Assert.Single(pasted.AssertExitCode(0).Json["inventory"]!["objects"]!["select"]!.AsArray())}"
        );
        await KubectlAsync("label namespace shop team=new");
        var replaced = await RunAsync($"restore cm/settings secret/login -n shop {before} --overwrite --yes --json");
        Assert.Equal(
            2,
            replaced.AssertExitCode(0).Json["findings"]!
                .AsArray()
                .Count(finding => $"{finding!["code"]}" == "objects.changes-discarded")
        );
        Assert.Equal(
            ($"late={Password} settings=red", "old"),
            (await SettingsAsync("shop"), await PasswordAsync("shop"))
        );
        Assert.Equal("new", await KubectlAsync("get namespace shop -o jsonpath={.metadata.labels.team}"));

        await KubectlAsync("delete namespace shop");
        await KubectlAsync("create namespace shop");
        await KubectlAsync("-n shop create configmap late --from-literal=colour=green");
        await KubectlAsync("-n shop delete configmap late");
        (await RunAsync("restore namespace/shop --before-deletion --yes")).AssertError(
            2,
            "which deletion is meant",
            "--at"
        );
        (await RunAsync("restore cm/late -n shop --yes")).AssertExitCode(0);
        Assert.Equal("late=green", await SettingsAsync("shop"));
        Assert.Empty(Directory.GetDirectories(Stage.Folder, "*.sandbox", SearchOption.AllDirectories));
    }

    [Fact, Slow]
    public async Task A_stored_deletion_is_not_reported_as_the_last_one_when_the_service_is_stopped()
    {
        const string Undo = "restore configmaps -n shop --before-deletion --yes";
        using (await Objects.FollowAsync(Cancellation))
        {
            await KubectlAsync("-n shop delete configmap obsolete");
            await KubectlAsync("-n shop delete secret login");
            await KubectlAsync("-n shop create configmap obsolete --from-literal=colour=green");
            // Returns when the changes up to now are stored.
            (await RunAsync($"{Undo} --dry-run")).AssertExitCode(0);
        }

        await KubectlAsync("-n shop delete configmap settings obsolete");

        // The stored deletion was undone, so the newest stored state is used.
        (await RunAsync(Undo)).AssertExitCode(3);
        Assert.Equal("obsolete=green settings=red", await SettingsAsync("shop"));

        var stillMissing = (await RunAsync("restore secrets -n shop --before-deletion --yes")).AssertExitCode(3);
        Assert.Contains("there may be a later deletion", stillMissing.Output, StringComparison.Ordinal);
        Assert.Equal("old", await PasswordAsync("shop"));
    }

    [Fact, Slow]
    public async Task Without_stored_changes_points_are_compared_and_the_result_is_older()
    {
        await KubectlAsync("delete namespace shop");
        (await RunAsync("restore secret/login -n shop --before-deletion --yes")).AssertExitCode(3);
        Assert.Equal("old", await PasswordAsync("shop"));
        await KubectlAsync("delete namespace shop");
        (await Stage.BackUpAsync(Cancellation)).AssertExitCode(0);

        var history = (await RunAsync("history namespace/shop --json")).AssertExitCode(0);

        Assert.StartsWith(
            "--from ",
            $"{Assert.Single(history.Json["entries"]!.AsArray())!["before"]}",
            StringComparison.Ordinal
        );
        Assert.Contains(
            Changes(history),
            change => $"{change["change"]} {change["name"]}" == "deleted Secret/shop/login"
        );
        (await RunAsync("restore namespace/shop --from latest --yes")).AssertError(2, "matches no object");
        (await RunAsync("restore cm/setings -n shop --from previous --yes")).AssertError(
            2,
            "nearest names are ConfigMap/shop/settings"
        );
        (await RunAsync("restore namespace/shpo --yes")).AssertError(2, "Namespace/shop");

        // Without an API server on this machine, the Secrets cannot be read.
        Stage.CanProve(kubernetes: Stage.Folder);
        var partial = (await RunAsync("restore namespace/shop --yes --json")).AssertExitCode(3);

        Assert.Equal(
            ["objects reached", "Secrets notRestored"],
            partial.Json["rows"]!.AsArray().Select(row => $"{row!["name"]} {row["state"]}")
        );
        Assert.Equal("obsolete= settings=red", await SettingsAsync("shop"));
    }

    private static List<JsonNode> Changes(ProgramResult history) =>
        [
            .. history.Json["entries"]!
                .AsArray()
                .SelectMany(entry => entry!["changes"]!.AsArray())
                .OfType<JsonNode>()
                .OrderBy(change => (DateTimeOffset)change["time"]!),
        ];
}
