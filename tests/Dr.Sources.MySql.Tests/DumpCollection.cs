using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests;

/// <summary>
/// Classes that lock a server or prevent locking it. They run one at a time on their own servers, because any other dump from those servers
/// would block them or be blocked.
/// </summary>
[CollectionDefinition(nameof(DumpCollection))]
public sealed class DumpCollection : ICollectionFixture<SharedMariaDb>, ICollectionFixture<SharedMySql>;
