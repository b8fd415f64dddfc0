using Dr.Recovery;

namespace Dr.Core.Tests.Recovery;

public sealed class ExtrapolationTests
{
    [Theory]
    [InlineData(11, 1L << 10, 2L << 20, 19)]
    [InlineData(300, 1L << 30, 2L << 30, 600)]
    [InlineData(300, 2L << 30, 1L << 30, 150)]
    [InlineData(11, 0, 0, 11)]
    public void Only_time_that_the_data_can_explain_grows_with_it(
        double took,
        long before,
        long now,
        double expected
    ) => Assert.Equal(expected, Extrapolation.Seconds(took, before, now, Extrapolation.SlowestByteRate), 0.1);
}
