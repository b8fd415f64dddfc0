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
    public void A_report_without_rows_is_not_a_success() =>
        Assert.Equal(ErrorCode.Degraded, RestoreOutcome.Of([], []).Code);

    [Fact]
    public void An_item_without_a_row_is_not_restored_and_no_row_is_better_than_its_plan() =>
        Assert.Equal(
            [ItemState.Older, ItemState.NotRestored],
            RestoreOutcome.Rows([s_etcd with { State = ItemState.Older }, s_volume], [s_etcd]).Select(row => row.State)
        );
}
