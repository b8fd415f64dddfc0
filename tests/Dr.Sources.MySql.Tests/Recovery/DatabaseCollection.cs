namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Only one backup at a time can lock a server, so tests that capture from the shared server run one at a time.</summary>
[CollectionDefinition(nameof(DatabaseCollection))]
public sealed class DatabaseCollection : ICollectionFixture<SharedSamples>;
