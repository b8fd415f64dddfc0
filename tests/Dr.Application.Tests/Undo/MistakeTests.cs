using Dr.History.Undo;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Application.Tests.Undo;

/// <summary>Which objects an undo restores, in which version, and which deletions it only reports.</summary>
public sealed class MistakeTests
{
    private const string Shop = "Namespace/shop";
    private const string App = "ConfigMap/shop/app";
    private const string Old = "ConfigMap/shop/old";
    private const string Key = "Secret/shop/key";
    private const string Widget = "Widget/shop/main";
    private const string Role = "ClusterRole/web";
    private const string Record = "Secret/shop/sh.helm.release.v1.web.v2";
    private const string Definition = "CustomResourceDefinition/widgets.example.com";

    [Fact]
    public void One_command_is_undone_as_a_whole_whatever_happens_while_it_runs()
    {
        var story = new Story("namespace/shop").Create(Shop, App, Key, Old).Wait(60);
        story.Delete(App).Create("ConfigMap/shop/kube-root-ca.crt").Edit(Old).Delete(Key);
        story.Terminate(Shop).Wait(30).Delete(Old, "ConfigMap/shop/kube-root-ca.crt", Shop);

        Assert.Equal([App, Old, Shop, Key], Restored(story.Undo()));
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(30, false)]
    [InlineData(600, false)]
    public void A_deletion_before_a_pause_or_another_change_is_reported_and_not_undone(int seconds, bool isEdited)
    {
        var story = new Story("namespace/shop").Create(App, Old).Wait(60).Delete(Old).Wait(seconds);

        var choice = (isEdited ? story.Edit(App) : story).Delete(App).Undo();

        Assert.Equal([App], Restored(choice));
        Assert.Equal(LossKind.Missing, choice.Losses[Old].Kind);
    }

    [Fact]
    public void A_claim_that_was_just_replaced_is_compared_with_the_one_before()
    {
        const string Claim = "PersistentVolumeClaim/shop/data";
        var story = new Story("namespace/shop")
            .Create(Claim, App)
            .Wait(60)
            .Delete(Claim)
            .Create(Claim)
            .Wait(30)
            .Delete(App);

        Assert.Equal(1, story.Undo().Objects[Claim].State.Order);
        Assert.Equal(1, story.StateBefore(5).Objects[Claim].State.Order);
    }

    [Theory]
    [InlineData("Secret/shop/api-token-b2c4d")]
    [InlineData("ServiceAccount/shop/default")]
    public void A_deletion_is_found_although_the_name_is_like_one_of_the_cluster(string name) =>
        Assert.Equal([name], Restored(new Story("namespace/shop").Create(name).Wait(60).Delete(name).Undo()));

    [Fact]
    public void Changes_that_were_read_late_are_not_taken_for_one_command()
    {
        var story = new Story("namespace/shop").Create(App, Old).Wait(60);
        story.IsLate = true;

        Assert.Equal([App], Restored(story.Delete(Old).Edit(App).Delete(App).Undo()));
    }

    [Fact]
    public void Each_item_has_the_version_before_its_own_deletion_began()
    {
        var story = new Story("namespace/blog", "namespace/shop").Create("Namespace/blog", Shop, Key).Wait(60);
        var edit = story.Terminate("Namespace/blog").Delete("Namespace/blog").Wait(20).Next;
        story.Edit(Key).Wait(20).Terminate(Shop).Edit(Key).Delete(Key, Shop);

        Assert.Equal(edit, story.Undo().Objects[Key].State.Order);
    }

    [Fact]
    public void An_object_that_was_generated_again_during_the_mistake_returns_as_it_was_before()
    {
        var story = new Story("namespace/shop").Create(Shop, Widget).CreateOwned(Key, Widget).Wait(60);
        story.Delete(Key).CreateOwned(Key, Widget).Terminate(Shop).Wait(5).Delete(Key, Widget, Shop);

        Assert.Equal(3, story.Undo().Objects[Key].State.Order);
    }

    [Fact]
    public void A_definition_returns_with_its_objects_and_their_dependents()
    {
        var story = new Story("crd/widgets.example.com")
            .Create(Definition, Widget, App)
            .CreateOwned(Key, Widget)
            .Wait(60);
        story.Terminate(Definition).Delete(Widget, Definition).Wait(40).Delete(Key);

        Assert.Equal([Definition, Key, Widget], Restored(story.Undo(isWhole: false)));
        Assert.Equal([Definition, Key, Widget], Restored(story.StateBefore(5)));
    }

    [Fact]
    public void The_objects_of_a_definition_in_other_namespaces_are_losses()
    {
        const string Other = "Widget/blog/main";
        var story = new Story("namespace/shop").Create(Definition, Widget, Other).Wait(60);

        var choice = story.Terminate(Definition).Delete(Widget, Other, Definition).Undo();

        Assert.Equal([Widget], Restored(choice));
        Assert.Equal(LossKind.Missing, choice.Losses[Other].Kind);
    }

    [Fact]
    public void A_pod_that_had_existed_before_the_mistake_is_a_loss()
    {
        var story = new Story("namespace/shop").Create(Old, "Pod/shop/tool").Wait(60).Delete(Old).Wait(20);

        Assert.Equal(LossKind.Missing, story.Delete("Pod/shop/tool").Undo().Losses["Pod/shop/tool"].Kind);
    }

    [Fact]
    public void A_pod_that_an_earlier_undo_has_left_out_is_no_loss()
    {
        var story = new Story("namespace/shop").Create(Shop, App, "Pod/shop/done").Wait(60);
        story.Terminate(Shop).Delete(App, "Pod/shop/done", Shop).Wait(60).Restore(Shop).Restore(App).Wait(60);

        Assert.Equal([App], story.Delete(App).Undo().Losses.Keys);
    }

    [Fact]
    public void A_lasting_hook_and_manual_endpoints_are_losses()
    {
        const string Endpoints = "Endpoints/shop/external";
        var story = new Story("namespace/shop").Create(Old, Endpoints).CreateHook(Key).Wait(60).Delete(Old).Wait(20);

        var losses = story.Delete(Key, Endpoints).Undo().Losses;

        Assert.Equal((LossKind.Missing, LossKind.Missing), (losses[Key].Kind, losses[Endpoints].Kind));
    }

    [Fact]
    public void An_orphan_is_taken_as_it_was_with_its_owner()
    {
        var story = new Story(Widget).Create(Widget).CreateOwned(Key, Widget).Wait(60);

        var choice = story.Terminate(Widget).Orphan(Key).Delete(Widget).Undo();

        Assert.Equal((ObjectRole.Related, 2), (choice.Objects[Key].Role, choice.Objects[Key].State.Order));
    }

    [Theory]
    [InlineData("namespace/shop", true)]
    [InlineData(App, false)]
    public void An_uninstalled_release_returns_whole_and_without_its_mark(string item, bool keepsHistory)
    {
        var story = new Story(item)
            .Record(Record, "deployed")
            .CreateOfRelease(App)
            .CreateOfRelease(Role)
            .Create("ClusterRole/other")
            .Wait(60);
        story.Record(Record, "uninstalling").Delete("ClusterRole/other").Wait(45).Delete(App, Role);

        var choice = (keepsHistory ? story.Record(Record, "uninstalled") : story.Delete(Record)).Undo();

        Assert.Equal([Role, App, Record], Restored(choice));
        Assert.Equal("deployed", choice.Objects[Record].State.Facts!.Record!.Status);
        Assert.Empty(choice.Leftovers);
    }

    [Fact]
    public void What_an_upgrade_has_removed_stays_deleted()
    {
        var story = new Story("namespace/shop").Create(App).CreateOfRelease(Old).Wait(60);
        story.Record(Record, "pending-upgrade").Delete(Old).Record(Record, "deployed").Delete(App);

        var choice = story.Undo();

        Assert.Equal([App], Restored(choice));
        Assert.Equal(LossKind.Unwanted, choice.Losses[Old].Kind);
    }

    [Fact]
    public void The_rest_of_a_command_returns_only_on_request_and_never_a_whole_namespace()
    {
        var story = new Story(App).Create(Shop, App, Key, Old, Role, "ConfigMap/blog/app").Wait(60);
        story.Delete(App, Key, Role, "ConfigMap/blog/app").Terminate(Shop).Delete(Old, Shop);

        Assert.Equal([App, Key], Restored(story.Undo()));
        Assert.Equal([Role], story.Undo().Leftovers.Select(removal => removal.Last.Key));
        Assert.Equal([App], Restored(story.Undo(isWhole: false)));
    }

    [Theory]
    [InlineData(0.2)]
    [InlineData(2)]
    public void All_records_of_a_release_return_if_their_deletion_takes_seconds(double secondsForEach)
    {
        var story = new Story("namespace/shop");
        var records = Enumerable
            .Range(1, 20)
            .Select(number => $"Secret/shop/sh.helm.release.v1.shop.v{number}")
            .ToList();
        records.ForEach(record => story.Record(record, record == records[^1] ? "deployed" : "superseded"));
        story.Create(App).Wait(60);

        // kubectl deletes by name, so old records go both before and after the deployed one.
        records.Sort(StringComparer.Ordinal);
        records.ForEach(record => story.Delete(record).Wait(secondsForEach));
        story.Delete(App);

        Assert.Equal([App, .. records], Restored(story.Undo()).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_record_that_an_upgrade_pruned_seconds_before_a_mistake_stays_deleted()
    {
        var story = new Story("namespace/shop").Create(App).Record(Record, "superseded").Wait(60);
        story.Delete(Record).Record($"{Record}0", "pending-upgrade").Record($"{Record}0", "deployed");

        Assert.Equal([App], Restored(story.Wait(2).Delete(App).Undo()));
    }

    [Fact]
    public void Housekeeping_is_no_mistake_and_no_loss()
    {
        var story = new Story("namespace/shop")
            .Create(App, "ReplicaSet/shop/web")
            .CreateOwned("Pod/shop/web-1", "ReplicaSet/shop/web");
        story
            .Record(Record, "superseded")
            .Wait(60)
            .Delete(App)
            .Wait(30)
            .Create("Pod/shop/debug")
            .Delete("Pod/shop/web-1", Record, "Pod/shop/debug");

        var choice = story.Undo();

        Assert.Equal([App], Restored(choice));
        Assert.Equal([App], choice.Losses.Keys);
    }

    [Theory]
    [InlineData(60, false)]
    [InlineData(600, true)]
    public void A_later_deletion_of_an_owned_object_is_a_loss_or_a_second_candidate(int seconds, bool isRival)
    {
        var story = new Story("namespace/shop")
            .Create(App, Widget)
            .CreateOwned(Key, Widget)
            .Wait(60)
            .Delete(App)
            .Wait(seconds)
            .Delete(Key);

        Assert.Equal(isRival ? Key : null, story.Find()!.Rivals.SingleOrDefault()?.Last.Key);
        Assert.Equal(LossKind.Missing, story.Undo().Losses[Key].Kind);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_namespace_that_was_created_again_has_two_candidates_unless_it_was_restored(bool isRestored)
    {
        var story = new Story("namespace/shop").Create(Shop, App).Wait(60).Terminate(Shop).Delete(App, Shop).Wait(60);
        story = isRestored ? story.Restore(Shop).Restore(App) : story.Create(Shop, App);

        Assert.Equal(isRestored ? null : Shop, story.Wait(60).Delete(App).Find()!.Rivals.SingleOrDefault()?.Last.Key);
    }

    [Fact]
    public void A_named_state_reports_what_was_created_after_it_and_is_gone()
    {
        var story = new Story("namespace/shop")
            .Create(Shop, App)
            .Wait(600)
            .Create(Key)
            .Wait(60)
            .Terminate(Shop)
            .Delete(App, Key, Shop);

        var choice = story.StateBefore(3);

        Assert.Equal([App, Shop], Restored(choice));
        Assert.Equal(LossKind.Missing, choice.Losses[Key].Kind);
    }

    private static List<string> Restored(ObjectChoice choice) => [.. choice.Objects.Keys.Order(StringComparer.Ordinal)];
}
