using Dr.Schedules;

namespace Dr.Core.Tests.Schedules;

public sealed class CronTextTests
{
    [Theory]
    [InlineData("@hourly", "0 * * * *")]
    [InlineData("@daily", "0 0 * * *")]
    [InlineData("@weekly", "0 0 * * 0")]
    [InlineData("@monthly", "0 0 1 * *")]
    [InlineData("@yearly", "0 0 1 1 *")]
    [InlineData("0\t2 * * *", "0 2 * * *")]
    public void Nicknames_and_tabs_mean_what_they_mean_in_crontab(string text, string fields) =>
        Assert.Equal(CronText.Parse(fields), CronText.Parse(text));

    [Theory]
    [InlineData("0 2 * * *")]
    [InlineData("*/15 0-6,22 1,15 JAN-MAR mon")]
    [InlineData("0 0 2 * * ?")]
    [InlineData("0 0 10 ? 1,4,7,10 TUE#2")]
    [InlineData("0 30 3 LW * ? 2027")]
    public void Both_forms_of_cron_are_understood(string text) => Assert.Equal(text, CronText.Parse(text).Text);

    [Theory]
    [InlineData("every night", "is not a cron expression; write five fields")]
    [InlineData("0 25 * * *", "the hour '25' is not within 0 to 23")]
    [InlineData("0 2 * * 8", "the day of the week '8' is not within 0 to 7")]
    [InlineData("0 0 2 ? * 0", "the day of the week '0' is not within 1 to 7")]
    [InlineData("0 2 31-1 * *", "the day of the month '31-1' ends before it begins")]
    [InlineData("*/90 2 * * *", "the minute '*/90' has a step that is not within 1 to 59")]
    [InlineData("0 2 L * *", "the day of the month 'L' is not within 1 to 31")]
    [InlineData("0 2 * FEBRUARY *", "the month 'FEBRUARY' is not within 1 to 12")]
    public void An_error_names_the_invalid_field(string text, string why) =>
        Assert.Contains(
            why,
            Assert.Throws<FormatException>(() => CronText.Parse(text)).Message,
            StringComparison.Ordinal
        );
}
