using Dr.Modules.Restores;
using Dr.Testing.Servers;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Sample schemas and a point of each, created once per set of arguments. Tests must not change them.</summary>
public sealed class SharedSamples : IDisposable
{
    private readonly DatabaseFixture _fixture = new();
    private readonly Dictionary<(SqlServer, string, int, string), CapturedSchema> _made = [];

    /// <param name="server">The server that holds the samples.</param>
    /// <param name="characterSet">The character set of the schema.</param>
    /// <param name="chunk">How many bytes an artifact holds.</param>
    /// <param name="more">Statements that change the samples before they are captured.</param>
    public async Task<CapturedSchema> GetAsync(
        SqlServer server,
        string characterSet = "utf8mb4",
        int chunk = 1 << 20,
        string more = ""
    )
    {
        var key = (server, characterSet, chunk, more);
        if (!_made.TryGetValue(key, out var made))
        {
            var stop = TestContext.Current.CancellationToken;
            var schema = await server.CreateSchemaAsync($"CHARACTER SET {characterSet}", stop);
            await Samples.FillAsync(server, schema, stop);
            if (more.Length > 0)
            {
                await server.ExecuteAsync(more, schema, stop);
            }

            made = new CapturedSchema(schema, await _fixture.CaptureAsync(server, chunk, schema));
            _made.Add(key, made);
        }

        return made;
    }

    public void Dispose() => _fixture.Dispose();
}

/// <summary>A schema on its server, and the restore source captured from it.</summary>
public sealed record CapturedSchema(string Name, RestoreSource Source);
