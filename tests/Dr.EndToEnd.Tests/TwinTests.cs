using Dr.EndToEnd.Tests.Kit;
using Dr.EndToEnd.Tests.Twins;
using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>
/// Measures <c>restore --before-deletion</c> against a second cluster in which the mistake never happened. <see cref="TwinSettings"/> has the
/// variables that shorten a run or change its seed.
/// </summary>
[Collection(Lanes.Objects)]
public sealed class TwinTests(ITestOutputHelper output)
{
    [Fact, Slow]
    public Task An_undone_mistake_leaves_the_cluster_equal_to_its_twin_or_is_reported() =>
        new TwinRun(TwinSettings.FromEnvironment(200, MistakeCatalog.Kinds), output).RunAsync();
}
