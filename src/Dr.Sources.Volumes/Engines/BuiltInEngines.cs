using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines.Bbolt;
using Dr.Sources.Volumes.Engines.MongoDb;
using Dr.Sources.Volumes.Engines.MySql;
using Dr.Sources.Volumes.Engines.PostgreSql;
using Dr.Sources.Volumes.Engines.Redis;
using Dr.Sources.Volumes.Engines.RocksDb;
using Dr.Sources.Volumes.Engines.Sqlite;

namespace Dr.Sources.Volumes.Engines;

/// <summary>The only place outside its own folder that names an engine.</summary>
internal static class BuiltInEngines
{
    public static EngineCatalog Catalog { get; } =
        new([
            PostgreSqlEngine.Instance,
            MySqlEngine.MySql,
            MySqlEngine.MariaDb,
            new SqliteEngine(),
            new MongoDbEngine(),
            RedisEngine.Redis,
            RedisEngine.Valkey,
            new BboltEngine(),
            RocksDbEngine.RocksDb,
            RocksDbEngine.LevelDb,
        ]);
}
