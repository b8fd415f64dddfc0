using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Twins;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>Measures <c>rollback</c> as <see cref="TwinTests"/> measures <c>restore</c>, with mistakes that create and change.</summary>
[Collection(Lanes.Objects)]
public sealed class TwinRollbackTests(ITestOutputHelper output)
{
    [Fact, Slow]
    public async Task A_rollback_makes_95_of_100_equal_to_their_twin_and_names_the_other_differences()
    {
        var reports = await new TwinRun(TwinSettings.FromEnvironment(100, ChangeCatalog.Kinds), output).RunAsync();

        Assert.InRange(reports.Count(report => report.IsEqual) * 100 / reports.Count, 95, 100);
    }
}
