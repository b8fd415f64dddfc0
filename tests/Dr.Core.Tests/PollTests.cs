using Microsoft.Extensions.Time.Testing;

namespace Dr.Tests;

public sealed class PollTests
{
    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData(0, 5, 1)]
    [InlineData(3, 2, 2)]
    [InlineData(3, 9, 4)]
    public async Task The_last_reading_is_final_or_taken_at_the_deadline(int seconds, int final, int expected)
    {
        var readings = 0;
        var poll = new Poll(_clock, TimeSpan.FromSeconds(seconds), TimeSpan.Zero);

        var last = await poll.UntilAsync(ReadAsync, value => value == final, TestContext.Current.CancellationToken);

        Assert.Equal(expected, last);

        Task<int> ReadAsync()
        {
            _clock.Advance(TimeSpan.FromSeconds(readings == 0 ? 0 : 1));
            return Task.FromResult(++readings);
        }
    }

    [Fact]
    public void Only_changes_of_the_state_are_reported()
    {
        var reported = new List<string>();
        var poll = new Poll(_clock, TimeSpan.Zero) { Progress = reported.Add };

        Array.ForEach(["pending", "pending", "pulling", "pending"], poll.Report);

        Assert.Equal(["pending", "pulling", "pending"], reported);
    }
}
