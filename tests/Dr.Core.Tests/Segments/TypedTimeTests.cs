using Dr.Errors;
using Dr.Segments;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Core.Tests.Segments;

public sealed class TypedTimeTests
{
    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2026, 12, 24, 14, 0, 0, TimeSpan.Zero));

    // An hour ahead of UTC in December. Its clocks change at 02:00 on 29 March, and at 03:00 on 25 October.
    public TypedTimeTests() =>
        _clock.SetLocalTimeZone(
            TimeZoneInfo.CreateCustomTimeZone(
                "Berlin",
                TimeSpan.FromHours(1),
                "Berlin",
                "CET",
                "CEST",
                [
                    TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(
                        new(2026, 1, 1),
                        new(2026, 12, 31),
                        TimeSpan.FromHours(1),
                        TimeZoneInfo.TransitionTime.CreateFixedDateRule(new(1, 1, 1, 2, 0, 0), 3, 29),
                        TimeZoneInfo.TransitionTime.CreateFixedDateRule(new(1, 1, 1, 3, 0, 0), 10, 25)
                    ),
                ]
            )
        );

    [Theory]
    [InlineData("2026-03-04T15:32:00+0100", "03-04T14:32:00.000")]
    [InlineData("2026-03-04 15:32:00 +01", "03-04T14:32:00.000")]
    [InlineData("2026-03-04 14:32:00 UTC", "03-04T14:32:00.000")]
    [InlineData("2026-03-04t14:32z", "03-04T14:32:00.000")]
    [InlineData("2026-03-04T14:32:00,125000000+00:00", "03-04T14:32:00.125")]
    [InlineData("2026-03-04 09:02 -05:30", "03-04T14:32:00.000")]
    [InlineData("10 minutes ago", "12-24T13:50:00.000")]
    [InlineData(" An  hour ago ", "12-24T13:00:00.000")]
    [InlineData("2h", "12-24T12:00:00.000")]
    [InlineData("1d1h30m15s", "12-23T12:29:45.000")]
    [InlineData("14:32", "12-24T13:32:00.000")]
    [InlineData("9:05:30", "12-24T08:05:30.000")]
    [InlineData("15:01", "12-23T14:01:00.000")]
    [InlineData("13:32 UTC", "12-24T13:32:00.000")]
    [InlineData("yesterday 18:00", "12-23T17:00:00.000")]
    [InlineData("2026-12-24 14:32", "12-24T13:32:00.000")]
    [InlineData("2026-07-01 14:32", "07-01T12:32:00.000")]
    [InlineData("2026-12-20", "12-19T23:00:00.000")]
    public void A_time_is_read_as_people_and_tools_write_it(string text, string expected) =>
        Assert.Equal($"2026-{expected}Z", RestoreMoment.Text(TypedTime.Parse(text, "--at", _clock)));

    [Theory]
    [InlineData("", "not a valid time")]
    [InlineData("UTC", "not a valid time")]
    [InlineData("10", "not a valid time")]
    [InlineData("2 months ago", "not a valid time")]
    [InlineData("25:00", "not a valid time")]
    [InlineData("2026-02-30 12:00", "not a valid time")]
    [InlineData("12/24/2026", "not a valid time")]
    [InlineData("14:32 +9900", "out of range")]
    [InlineData("99999999999d", "out of range")]
    [InlineData("2026-10-25 02:30", "needs a time zone")]
    [InlineData("2026-03-29 02:30", "needs a time zone")]
    public void Text_that_is_no_single_time_is_refused(string text, string reason)
    {
        var error = Assert.Throws<DrException>(() => TypedTime.Parse(text, "--at", _clock));

        Assert.Equal(ErrorCode.Usage, error.Code);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("14:32", "'14:32' is 2026-12-24 14:32:00 +01:00 (2026-12-24T13:32:00.000Z)")]
    [InlineData("2026-12-24T13:32:00Z", null)]
    public void A_time_is_explained_unless_it_has_a_date_and_a_zone(string text, string? expected) =>
        Assert.Equal(expected, TypedTime.Explain(text, TypedTime.Parse(text, "--at", _clock), _clock));
}
