using Dr.Errors;
using Dr.Recovery;

namespace Dr.Core.Tests.Recovery;

public sealed class RestoreOutcomeTests
{
    private static readonly RestoreItem s_etcd = new("etcd", "etcd");
    private static readonly RestoreItem s_volume = new("volumes", "shop/data");

    [Theory]
    [InlineData(ItemState.Reached, null)]
    [InlineData(ItemState.Older, ErrorCode.Degraded)]
    [InlineData(ItemState.NotChecked, ErrorCode.Degraded)]
    [InlineData(ItemState.NotRestored, ErrorCode.Degraded)]
    public void Success_needs_every_row_to_be_reached(ItemState state, ErrorCode? code)
    {
        var outcome = RestoreOutcome.Of([s_etcd, s_volume with { State = state }], []);

        Assert.Equal(
            (code, code is null),
            (outcome.Code, outcome.Headline.Contains("verified", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Surviving_data_that_is_kept_is_a_success_even_if_that_of_the_point_would_be_older()
    {
        var kept = RestoreItem.Kept(s_volume.Part, s_volume.Name, "it holds data");

        var rows = RestoreOutcome.Rows(
            [s_volume with { State = ItemState.Older, Moment = DateTimeOffset.UnixEpoch }],
            [kept]
        );

        Assert.Equal([kept], rows);
        Assert.Null(RestoreOutcome.Of(rows, []).Code);
    }

    [Fact]
    public void A_report_without_rows_is_not_a_success() =>
        Assert.Equal(ErrorCode.Degraded, RestoreOutcome.Of([], []).Code);

    [Fact]
    public void An_item_without_a_row_is_not_restored_and_no_row_is_better_than_its_plan() =>
        Assert.Equal(
            [ItemState.Older, ItemState.NotRestored],
            RestoreOutcome.Rows([s_etcd with { State = ItemState.Older }, s_volume], [s_etcd]).Select(row => row.State)
        );
}
