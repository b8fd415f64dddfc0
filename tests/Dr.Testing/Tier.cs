namespace Dr.Testing;

/// <summary>
/// The trait that puts a test into the slow tier, which <c>tests/shards.txt</c> divides into shards. Mark a class or a method with
/// <see cref="SlowAttribute"/>, and one row of a theory with <c>Traits = [Tier.Name, Tier.Slow]</c>.
/// </summary>
public static class Tier
{
    public const string Name = "tier";
    public const string Slow = "slow";

    /// <summary>The one test of <c>./test.sh --journey</c>, which is in neither tier.</summary>
    public const string Journey = "journey";

    /// <summary>
    /// Fails a default-tier test that uses something which only the slow tier fetches. Without this check, the test would pass with a
    /// full cache and fail with an empty one.
    /// </summary>
    public static void RequireSlow(string what)
    {
        if (Environment.GetEnvironmentVariable("DR_TEST_TIER") == "default")
        {
            throw new InvalidOperationException($"the default tier does not have {what}. hint: mark the test [Slow]");
        }
    }
}
