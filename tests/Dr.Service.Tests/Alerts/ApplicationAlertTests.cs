using Dr.Errors;
using Dr.Findings;
using Dr.Service.Work;

namespace Dr.Service.Tests.Alerts;

public sealed class ApplicationAlertTests : IDisposable
{
    private readonly AlertFixture _fixture = new();

    [Fact]
    public async Task A_standing_alert_does_not_hide_that_of_another_application()
    {
        await _fixture.GoodNightAsync();
        await ReportAsync("search");
        await ReportAsync("search", "shop");
        await ReportAsync("shop");

        Assert.Equal(["search: search", "shop: shop", "search: search is over"], Sent());
    }

    [Fact]
    public async Task One_cause_for_many_is_one_alert_and_a_later_one_is_not_added_to_it()
    {
        await _fixture.GoodNightAsync();
        _fixture.End(JobKind.Prove, ErrorCode.Degraded, Damaged("b", "c", "d", "e"));
        await _fixture.PassAsync(TimeSpan.FromMinutes(5));
        await ReportAsync("a", "b", "c", "d", "e");
        await ReportAsync("a", "b", "c", "d", "e", "shop");
        await ReportAsync("a", "shop");
        await ReportAsync("shop");

        Assert.Equal(["b and others: a, b, c, d, e", "shop: shop", "b and others: a is over"], Sent());
    }

    public void Dispose() => _fixture.Dispose();

    private static List<Finding> Damaged(params string[] applications) =>
        [.. applications.Select(name => new Finding(Severity.Critical, Codes.Volumes.Damaged, $"{name}/*", "damaged"))];

    private Task ReportAsync(params string[] applications)
    {
        _fixture.End(JobKind.Prove, ErrorCode.Degraded, Damaged(applications));
        return _fixture.PassAsync(AlertFixture.Hour);
    }

    private IEnumerable<string> Sent() =>
        _fixture.Pager.Notices.Select(notice =>
            $"{notice.Alert.Application}: {notice.Alert.Namespaces}{(notice.IsOver ? " is over" : "")}"
        );
}
