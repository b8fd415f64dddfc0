using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>A part of an application is set back, and needs or no longer fits the rest.</summary>
[Collection(Lanes.Objects)]
[Slow]
public sealed class UndoPartTests : RollbackCluster
{
    private const string WithClaim = """
        persistentVolumeClaimRetentionPolicy: {whenScaled: Delete},
        volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
        """;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_StatefulSet_returns_with_the_claim_that_its_scaling_has_deleted(bool isDeletionStored)
    {
        await ApplyAsync(Disk("data"), Workload("StatefulSet", "db", "old", WithClaim));
        await AssertImagesAsync("old");
        await KubectlAsync("-n shop wait pvc --all --for=jsonpath={.status.phase}=Bound");
        await Stage.BackUpAsync(Cancellation);
        var point = (await RunAsync("show latest --id")).Output.Trim();
        await ApplyAsync(Disk("empty"));
        await KubectlAsync("-n shop scale sts/db --replicas=0");
        await KubectlAsync("-n shop wait pvc/data-db-0 --for=delete");
        if (isDeletionStored)
        {
            await Stage.BackUpAsync(Cancellation);
        }

        (await RunAsync($"restore sts/db -n shop --from {point} --overwrite --yes")).AssertExitCode(0);

        Assert.Equal("data", await FieldAsync("pvc/data-db-0", ".spec.volumeName"));
    }

    [Fact]
    public async Task A_claim_that_the_StatefulSet_has_created_again_is_a_row()
    {
        await ApplyAsync(Disk("data"), Workload("StatefulSet", "db", "old", WithClaim));
        await AssertImagesAsync("old");
        await KubectlAsync("-n shop wait pvc --all --for=jsonpath={.status.phase}=Bound");
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("-n shop scale sts/db --replicas=0");
        await KubectlAsync("-n shop wait pvc/data-db-0 --for=delete");
        await KubectlAsync("-n shop scale sts/db --replicas=1");
        await AssertImagesAsync("old");

        var restore = (await RunAsync("restore sts/db -n shop --from latest --overwrite --yes")).AssertExitCode(3);

        Assert.Contains("add pvc/shop/data-db-0", restore.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_from_the_export_names_the_claim_that_its_StatefulSet_has_lost()
    {
        await ApplyAsync(Disk("data"), Workload("StatefulSet", "db", "old", WithClaim));
        await AssertImagesAsync("old");
        await using var export = ObjectStage.Create(Server);
        export.Stage.Environment["KUBECONFIG"] = Server.Kubeconfig;
        (await export.Stage.BackUpAsync(Cancellation)).AssertExitCode(0);
        await KubectlAsync("-n shop scale sts/db --replicas=0");
        await KubectlAsync("-n shop wait pvc/data-db-0 --for=delete");

        var restore = await export
            .Stage.Restore("restore sts/db -n shop --from latest --overwrite --yes".Split(' '))
            .RunAsync(Cancellation);

        Assert.Contains("add pvc/shop/data-db-0", restore.AssertExitCode(3).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_workload_of_a_clone_is_not_started_on_files_that_the_run_has_not_checked()
    {
        await ApplyAsync(Workload("StatefulSet", "db", "old", WithClaim));
        await AssertImagesAsync("old");
        await Stage.BackUpAsync(Cancellation);
        await RunAsync("restore pvc/data-db-0 -n shop --from latest --as copy --no-files --yes");

        (await RunAsync("restore sts/db -n shop --from latest --as copy --overwrite --yes")).AssertExitCode(3);

        Assert.Equal("0", await KubectlAsync("-n copy get sts/db -o jsonpath={.spec.replicas}"));
    }

    [Fact]
    public async Task A_refused_write_has_a_hint_that_deletes_nothing_and_works()
    {
        await Stage.BackUpAsync(Cancellation);
        await KubectlAsync("-n shop label cm/settings later=yes");
        await ApplyAsync(
            """
            {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: operator},
              webhooks: [{name: operator.example.com, admissionReviewVersions: [v1], sideEffects: None, failurePolicy: Fail,
                clientConfig: {service: {namespace: default, name: stopped}},
                rules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps]}]}]}
            """
        );

        var refused = await RunAsync(RollBack);

        refused.AssertError(1, "failurePolicy to Ignore");
        Assert.DoesNotContain("delete", refused.Error, StringComparison.Ordinal);
        await KubectlAsync(
            """patch validatingwebhookconfiguration/operator -p {"webhooks":[{"name":"operator.example.com","failurePolicy":"Ignore"}]}"""
        );
        (await RunAsync(RollBack)).AssertExitCode(0);
    }
}
