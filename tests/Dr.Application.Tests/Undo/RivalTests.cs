using Dr.Sources.Kubernetes.Planning;

namespace Dr.Application.Tests.Undo;

/// <summary>When the last deletion of objects is not taken for the mistake.</summary>
public sealed class RivalTests
{
    private const int Hours = 3600;
    private const string Shop = "Namespace/shop";
    private const string App = "ConfigMap/shop/app";
    private const string Key = "Secret/shop/key";
    private const string First = "ConfigMap/shop/build-1";
    private const string Second = "ConfigMap/shop/build-7f9c2";

    private readonly Story _story = new Story("namespace/shop").Create(Shop, App, Key, First).Wait(Hours);

    [Fact]
    public void A_replacement_does_not_hide_the_deletion_of_the_day_before() =>
        Assert.Equal([Key], RivalsOf(_story.Delete(Key).Wait(20 * Hours).Create(Second).Delete(First)));

    [Fact]
    public void An_object_that_is_deleted_and_created_again_is_a_replacement() =>
        Assert.Equal([Key], RivalsOf(_story.Delete(Key).Wait(Hours).Delete(App).Create(App)));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replacement_alone_is_no_reason_to_discard_other_changes(bool overwrites) =>
        Assert.Equal(overwrites, _story.Create(Second).Delete(First).Find(overwrites: overwrites)!.IsDoubtful);

    [Fact]
    public void An_earlier_replacement_is_neither_a_rival_nor_a_loss()
    {
        _story.Create(Second).Delete(First).Wait(Hours).Delete(Key);

        Assert.Empty(RivalsOf(_story, overwrites: true));
        Assert.Equal(LossKind.Unwanted, _story.Undo().Losses[First].Kind);
    }

    [Theory]
    [InlineData(20, true, true)]
    [InlineData(25, true, false)]
    [InlineData(20, false, false)]
    public void Another_deletion_of_the_last_day_is_a_rival_if_a_wrong_choice_discards_changes(
        int hours,
        bool overwrites,
        bool isRival
    ) => Assert.Equal(isRival ? [Key] : [], RivalsOf(_story.Delete(Key).Wait(hours * Hours).Delete(App), overwrites));

    [Fact]
    public void The_deletion_of_the_item_itself_has_no_rival() =>
        Assert.Empty(
            RivalsOf(_story.Delete(Key).Wait(Hours).Terminate(Shop).Delete(App, First, Shop), overwrites: true)
        );

    private static List<string> RivalsOf(Story story, bool overwrites = false) =>
        [.. story.Find(overwrites: overwrites)!.Rivals.Select(rival => rival.Last.Key)];
}
