using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>Classes that share one cluster and run one at a time.</summary>
[CollectionDefinition(nameof(GaleraCollection))]
public sealed class GaleraCollection : ICollectionFixture<SharedGalera>;
