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

    [Theory]
    [InlineData(ItemState.Reached, ApplicationState.Works, "restored and verified")]
    [InlineData(ItemState.Older, ApplicationState.Works, "the workloads are ready; 1 item is older")]
    [InlineData(ItemState.Older, ApplicationState.DoesNotWork, "the application does not work: why; 1 item is older")]
    [InlineData(ItemState.Reached, ApplicationState.DoesNotWork, "the application does not work: why")]
    [InlineData(
        ItemState.Reached,
        ApplicationState.NotChecked,
        "restored and verified; the application is not known to work: why"
    )]
    [InlineData(ItemState.NotChecked, ApplicationState.Works, "INCOMPLETE: 1 item is not checked")]
    [InlineData(ItemState.NotRestored, ApplicationState.Works, "INCOMPLETE: 1 item is not restored")]
    public void The_worst_check_of_the_application_changes_the_headline_and_not_the_exit_code(
        ItemState state,
        ApplicationState check,
        string headline
    )
    {
        RestoreItem[] rows = [s_etcd, s_volume with { State = state }];
        var workloads = new PartEffect(HasWritten: false) { Checks = [new(ApplicationState.Works)] };
        var files = new PartEffect(HasWritten: true)
        {
            Checks = [new(check, "why")],
            FilesAsOf = DateTimeOffset.UnixEpoch,
        };

        var outcome = RestoreOutcome.Of(rows, [], workloads, files);

        Assert.Equal(headline, outcome.Headline);
        Assert.Equal(RestoreOutcome.Of(rows, []).Code, outcome.Code);
    }

    [Fact]
    public void A_run_that_wrote_nothing_says_so() =>
        Assert.Equal(
            new(null, "nothing was written: the items exist already"),
            RestoreOutcome.Of([s_volume], [], new PartEffect(HasWritten: false))
        );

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
