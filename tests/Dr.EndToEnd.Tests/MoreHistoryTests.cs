using Dr.Testing;

namespace Dr.EndToEnd.Tests;

/// <summary>The seeds that do not fit into the shard of <see cref="HistoryTests"/>.</summary>
[Slow]
public sealed class MoreHistoryTests
{
    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(6, 5)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public Task A_history_keeps_the_invariants(int seed) => HistoryTests.RunAsync(seed, operations: 40);
}
