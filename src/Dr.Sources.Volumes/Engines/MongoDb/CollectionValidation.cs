using Dr.Sources.Volumes.Databases;
using MongoDB.Bson;

namespace Dr.Sources.Volumes.Engines.MongoDb;

/// <summary>Runs a full <c>validate</c> on each collection of a confined server.</summary>
internal sealed class CollectionValidation(TimeProvider clock)
{
    public const string Invalid = "a collection is not valid";

    private const int NotSupportedOnView = 166;

    // Documents may be older than the validator of their collection. Some versions report that as an error.
    private const string NotCompliant = "not compliant with the collection's schema";

    private static readonly string[] s_systemDatabases = ["admin", "config", "local"];

    /// <summary>What it has found so far. It has <see cref="EngineVerdict.Tables"/> at the end.</summary>
    public EngineVerdict Verdict { get; private set; } = EngineVerdict.Passed;

    /// <summary>Whether the server has recovered, and answered a command.</summary>
    public bool HasStarted { get; private set; }

    /// <param name="folder">Has the socket.</param>
    public async Task RunAsync(string folder, CancellationToken cancellationToken)
    {
        await using var stream = await ConfinedServer.ConnectAsync($"{folder}/socket", clock, cancellationToken);
        var server = new MongoDbConnection(stream);
        var listed = await server.RunAsync(
            "admin",
            new() { ["listDatabases"] = 1, ["nameOnly"] = true },
            cancellationToken
        );
        HasStarted = true;
        var count = 0;
        foreach (var database in NamesIn(Require(listed)["databases"]))
        {
            var collections = await ListCollectionsAsync(server, database, cancellationToken);
            foreach (var collection in collections)
            {
                var reply = await server.RunAsync(
                    database,
                    new() { ["validate"] = collection, ["full"] = true },
                    cancellationToken
                );
                if (FindProblem(reply) is { } problem)
                {
                    var found = MongoDbCheck.Problems.Evaluate(Invalid, $"{database}.{collection}: {problem}");
                    Verdict = EngineVerdict.Worst([Verdict, found]);
                }
            }

            if (!s_systemDatabases.Contains(database))
            {
                count += collections.Count(name => !name.StartsWith("system.", StringComparison.Ordinal));
            }
        }

        Verdict = Verdict with { Tables = count };
    }

    private static async Task<List<string>> ListCollectionsAsync(
        MongoDbConnection server,
        string database,
        CancellationToken cancellationToken
    )
    {
        var command = new BsonDocument
        {
            ["listCollections"] = 1,
            ["nameOnly"] = true,
            ["filter"] = new BsonDocument("type", new BsonDocument("$ne", "view")),
            ["cursor"] = new BsonDocument("batchSize", int.MaxValue),
        };
        var cursor = Require(await server.RunAsync(database, command, cancellationToken))["cursor"];
        return cursor["id"].ToInt64() == 0
            ? NamesIn(cursor["firstBatch"])
            : throw new IOException("the list of its collections is too large");
    }

    private static string? FindProblem(BsonDocument reply)
    {
        // A time series may be a view of its buckets, which are validated under their own name.
        if (!reply["ok"].ToBoolean())
        {
            return reply.GetValue("code", 0).ToInt32() == NotSupportedOnView ? null : reply["errmsg"].AsString;
        }

        if (reply["valid"].ToBoolean())
        {
            return null;
        }

        var errors = reply["errors"]
            .AsBsonArray.Select(error => error.AsString)
            .DefaultIfEmpty("an index is not valid");
        return errors.FirstOrDefault(error => !error.Contains(NotCompliant, StringComparison.Ordinal));
    }

    private static BsonDocument Require(BsonDocument reply) =>
        reply["ok"].ToBoolean() ? reply : throw new IOException(reply["errmsg"].AsString);

    private static List<string> NamesIn(BsonValue list) =>
        [.. list.AsBsonArray.Select(entry => entry["name"].AsString)];
}
