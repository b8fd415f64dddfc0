using Dr.History.Undo;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.Application.Tests.Undo;

/// <summary>Which further changes the report of an undo counts as part of the mistake.</summary>
public sealed class SideEffectTests
{
    private const string App = "ConfigMap/shop/app";
    private const string Old = "ConfigMap/shop/old";
    private const string New = "ConfigMap/shop/new";
    private const string Blog = "ConfigMap/blog/app";
    private const string Role = "ClusterRole/web";
    private const string Record = "Secret/shop/sh.helm.release.v1.web.v2";

    private readonly Story _story = new("namespace/shop");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_rest_of_a_slow_upgrade_is_reported_and_work_beside_it_is_not(bool overwrites)
    {
        _story.CreateOfRelease(App).CreateOfRelease(Old).CreateOfRelease(Role).CreateOfRelease(Blog).Wait(60);
        _story.Record(Record, "pending-upgrade").Edit(App).CreateOfRelease(New).Create("Secret/shop/other").Wait(30);
        _story.Delete(Old, Blog).Record(Record, "deployed").Edit(Role);

        var choice = _story.Undo(overwrites: overwrites);

        Assert.Equal([App, New], Changed(choice));
        Assert.Equal(LossKind.Missing, choice.Losses[Blog].Kind);
        Assert.Contains(
            "`dr-restore rollback release/web -n shop --at-revision 5`",
            choice.SideEffects[App].Describe(App),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void What_was_taken_back_since_is_not_reported()
    {
        _story.CreateOfRelease(App).CreateOfRelease(Old).Wait(60);
        _story.Record(Record, "pending-upgrade").Edit(App).CreateOfRelease(Role).Delete(Old).Record(Record, "deployed");

        Assert.Empty(_story.Wait(60).Revert(App).Delete(Role).Undo().SideEffects);
    }

    [Fact]
    public void An_overwritten_release_reports_its_objects_outside_the_selection()
    {
        _story.CreateOfRelease(App).CreateOfRelease(Role).Wait(60);
        _story.Record(Record, "pending-upgrade").Edit(App).Edit(Role).Record(Record, "deployed");

        Assert.Equal([Role], Changed(_story.StateBefore(3, overwrites: true)));
    }

    [Fact]
    public void An_apply_that_prunes_is_reported_up_to_its_deletions()
    {
        _story.Apply(App, Old).Wait(60).Apply(Role, App, New).Delete(Old).Apply("Secret/shop/later");

        Assert.Equal([Role, App, New], Changed(_story.Undo()));
    }

    [Fact]
    public void An_apply_continues_after_it_has_replaced_an_object() =>
        Assert.Equal([App], Changed(_story.Apply(App, Old).Wait(60).Delete(Old).Apply(Old, App).Undo()));

    [Fact]
    public void An_edit_and_an_earlier_apply_are_not_part_of_a_deletion() =>
        Assert.Empty(_story.Apply(App, Old).Wait(60).Apply(New).Wait(2).Edit(App).Delete(Old).Undo().SideEffects);

    [Fact]
    public void The_apply_that_created_an_object_is_not_part_of_its_deletion() =>
        Assert.Empty(_story.Apply(App, Old).Delete(Old).Undo().SideEffects);

    [Theory]
    [InlineData(2, true)]
    [InlineData(60, false)]
    public void The_change_for_which_an_operator_has_deleted_an_object_is_reported(int seconds, bool isReported)
    {
        const string Widget = "Widget/shop/main";
        _story.Create(Widget).CreateOwned(Old, Widget).Wait(60).Edit(Widget).Wait(seconds).Delete(Old);

        Assert.Equal(isReported ? [Widget] : [], Changed(_story.Undo()));
    }

    [Theory]
    [InlineData(0, LossKind.Missing)]
    [InlineData(0.5, LossKind.Unwanted)]
    [InlineData(2, null)]
    public void A_deletion_in_another_namespace_is_a_loss_only_at_the_pace_of_one_command(
        double seconds,
        LossKind? kind
    )
    {
        _story.Create(App, Blog).Wait(60).Delete(App).Wait(seconds).Delete(Blog);

        foreach (var choice in new[] { _story.Undo(), _story.StateBefore(3) })
        {
            Assert.Equal([App], choice.Objects.Keys);
            Assert.Equal(kind, choice.Losses.TryGetValue(Blog, out var loss) ? loss.Kind : null);
        }
    }

    [Fact]
    public void A_second_namespace_is_one_loss()
    {
        const string Space = "Namespace/blog";
        _story.Create(App, Space, Blog).Wait(60).Delete(App).Terminate(Space).Wait(5).Delete(Blog, Space);

        Assert.Equal([App, Space], _story.Undo().Losses.Keys);
    }

    [Theory]
    [InlineData("kubectl", true, 0, LossKind.Changed)]
    [InlineData("kubectl", true, 600, LossKind.Concurrent)]
    [InlineData("kubectl", false, 0, null)]
    [InlineData("kustomize-controller", true, 0, null)]
    public void An_overwritten_apply_reports_what_it_wrote_elsewhere(
        string manager,
        bool overwrites,
        int seconds,
        LossKind? kind
    )
    {
        _story.Manager = manager;
        _story.Apply(App).Wait(60).Create(New).Wait(seconds).Apply(App, Blog);

        Assert.Equal(kind, _story.StateBefore(2, overwrites).SideEffects.GetValueOrDefault(Blog)?.Kind);
    }

    private static IEnumerable<string> Changed(ObjectChoice choice) =>
        choice
            .SideEffects.Where(effect => effect.Value.Kind == LossKind.Changed)
            .Select(effect => effect.Key)
            .Order(StringComparer.Ordinal);
}
