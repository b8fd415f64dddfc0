using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Rollbacks;

namespace Dr.Sources.Kubernetes.Tests;

public sealed class RollbackRulesTests
{
    private static readonly DateTimeOffset s_backup = new(2027, 1, 1, 2, 0, 0, TimeSpan.Zero);
    private static readonly ObjectName s_web = new(ApiTypes.Deployments, "shop", "web");

    [Theory]
    [InlineData(-1, true, false)]
    [InlineData(1, false, false)]
    [InlineData(1, true, true)]
    [InlineData(-1, false, true)]
    public void An_upgrade_must_be_in_both_the_objects_and_the_files_or_in_neither(
        int hoursAfterBackup,
        bool isRestored,
        bool isRefused
    )
    {
        var refusal = Check(
            new ImageChange($"{s_web}", s_backup.AddHours(hoursAfterBackup), isRestored, "web:1", "web:2")
        );

        Assert.Equal(isRefused ? typeof(DrException) : null, refusal?.GetType());
    }

    [Fact]
    public void An_upgrade_that_was_taken_back_or_of_another_application_is_no_obstacle() =>
        Assert.Null(
            Check(
                new($"{s_web}", s_backup.AddHours(1), true, "web:1", "web:2"),
                new($"{s_web}", s_backup.AddHours(2), true, "web:2", "web:1"),
                new("deployments.apps shop/neighbour", s_backup.AddHours(3), true, "other:1", "other:2")
            )
        );

    [Fact]
    public void A_renamed_workload_with_another_image_is_an_upgrade_of_its_claim()
    {
        static JsonObject Using(string image) =>
            JsonNode
                .Parse(
                    $$"""
                    {"apiVersion": "apps/v1", "kind": "Deployment", "spec": {"template": {"spec": {"containers": [{"image": "{{image}}"}],
                      "volumes": [{"persistentVolumeClaim": {"claimName": "data"} }] } } } }
                    """
                )!
                .AsObject();

        var changes = ImageChanges.In(
            [
                new(s_web, Using("web:1"), null, true),
                new(s_web, null, s_backup, true),
                new(s_web with { Name = "server" }, Using("web:2"), s_backup, true),
            ],
            [new(ApiTypes.Claims, "shop", "data"), new(ApiTypes.Claims, "shop", "other")]
        );

        Assert.Equal([new("persistentvolumeclaims shop/data", s_backup, true, "web:1", "web:2")], changes);
    }

    [Fact]
    public void Without_stored_changes_the_manager_of_the_image_dates_an_upgrade()
    {
        var workload = JsonNode.Parse(
            """
            {"metadata": {"managedFields": [
              {"time": "2027-01-01T02:00:00Z", "fieldsV1": {"f:spec": {"f:image": {}}}},
              {"time": "2027-01-01T03:00:00Z", "fieldsV1": {"f:spec": {"f:replicas": {}}}}]}}
            """
        );

        Assert.Equal(s_backup, ImageChanges.LastWriteOf(workload!.AsObject()));
    }

    [Theory]
    [InlineData(-1, ItemState.Reached)]
    [InlineData(1, ItemState.NotChecked)]
    public void A_deployment_during_the_first_backup_may_be_an_upgrade(int minutesAfterFiles, ItemState state)
    {
        var workload = JsonNode
            .Parse("""{"spec": {"template": {"spec": {"containers": [{"image": "web:2"}]}}}}""")!
            .AsObject();
        var changes = ImageChanges.In(
            [new(s_web, workload, s_backup.AddMinutes(minutesAfterFiles), true) { IsOldest = true }],
            []
        );

        Assert.Equal(state, Match([.. changes]).Items.Max(item => item.State));
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(3, "a")]
    [InlineData(5, "a b")]
    [InlineData(7, "b")]
    [InlineData(10, "a")]
    public void A_tag_stands_for_the_digest_that_started_last_and_for_those_that_still_run(int hour, string digests)
    {
        static ImageRun Run(string digest, int from, int until) =>
            new("web", digest, s_backup.AddHours(from), s_backup.AddHours(until));
        var runs = ImageRun.Merge([Run("a", 8, 9), Run("a", 1, 2), Run("b", 4, 4), Run("a", 2, 6)]);

        Assert.Equal(digests, string.Join(' ', MovedTag.DigestsAt(runs, s_backup.AddHours(hour))));
    }

    private static Exception? Check(params ImageChange[] changes) => Record.Exception(() => Match(changes));

    private static RestorePlan Match(ImageChange[] changes)
    {
        var point = RecoveryPointId.Parse("20270101T020000Z-7f3a9c");
        var inventory = new Inventory(ClusterName.Parse("production"), [])
        {
            Rollback = new("shop"),
            Objects = new()
            {
                Resolved = new([new(ObjectVersion.Of(s_web, "web", point, null), ObjectRole.Selected)])
                {
                    ImageChanges = changes,
                },
            },
        };
        var plan = RestorePlan.Begin(RunId.Parse($"run-{point}"), new(point), inventory, s_backup) with
        {
            Claims = [new("shop/data", "shop/data", ClaimBinding.Exists, "disk") { HasFiles = true }],
            Items = [new("volumes", "shop/data") { Moment = s_backup }],
        };
        return RollbackRules.MatchFiles(plan);
    }
}
