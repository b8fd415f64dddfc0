using Dr.Recovery;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Tests;

public sealed class VolumesEffectTests
{
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, ApplicationState.DoesNotWork)]
    [InlineData(null, ApplicationState.NotChecked)]
    public void A_database_counts_against_the_application_unless_it_serves(bool? isServing, ApplicationState? state)
    {
        var restored = new RestoreItem("volumes", "shop/db") { Moment = DateTimeOffset.UnixEpoch.AddDays(1) };
        var refused = new RestoreItem("volumes", "shop/files", ItemState.NotRestored)
        {
            Moment = DateTimeOffset.UnixEpoch,
        };
        var seen = new VolumesObservation(["db"], 1, 1)
        {
            Consistency = [new("shop/db", Consistency.Database, "")],
            Databases = [new("shop/db", "postgresql", [], "") { IsServing = isServing }],
        };

        var effect = VolumesEffect.Of(seen, [restored, refused]);

        Assert.Equal(state, effect.Checks.SingleOrDefault()?.State);
        Assert.Equal(restored.Moment, effect.FilesAsOf);
    }
}
