using System.Reflection;
using Xunit.v3;

namespace Dr.Testing;

/// <summary>
/// Starts the named collections first, in the given order, because a long collection that starts last would run alone at the end. Each name
/// is a collection, or a class that is not in a collection.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class LongestFirstAttribute(params string[] names) : Attribute, ITestCollectionOrdererAttribute
{
    public IReadOnlyList<string> Names { get; } = names;

    public Type OrdererType => typeof(Orderer);

    private sealed class Orderer : ITestCollectionOrderer
    {
        IReadOnlyCollection<T> ITestCollectionOrderer.OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        {
            // why: xUnit passes no arguments to the orderer, and the entry assembly is the test assembly
            var tests = Assembly.GetEntryAssembly()!;
            var names = tests.GetCustomAttribute<LongestFirstAttribute>()!.Names;
            return [.. testCollections.OrderBy(collection => PlaceOf(collection.TestCollectionDisplayName, names))];
        }

        private static int PlaceOf(string collection, IReadOnlyList<string> names) =>
            names.TakeWhile(name => !collection.Contains(name, StringComparison.Ordinal)).Count();
    }
}
