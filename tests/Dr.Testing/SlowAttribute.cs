using Xunit.v3;

namespace Dr.Testing;

/// <summary>Puts a test, or all tests of a class, into the slow tier.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SlowAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(Tier.Name, Tier.Slow)];
}
