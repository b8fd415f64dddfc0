using Dr.Findings;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Planning;
using Dr.Sources.MySql.Recovery.Loading;
using Dr.Sources.MySql.Recovery.Preflight;
using Dr.Sources.MySql.Schemas;
using MySqlConnector;

namespace Dr.Sources.MySql.Recovery.Definitions;

/// <summary>Creates views last, because a view may read another schema. Reports views whose dependencies are still missing.</summary>
internal sealed class LastViews(TargetServer server)
{
    private readonly List<LastView> _left = [];

    /// <summary>Extracts the views, with their settings, from a schema's script while it runs.</summary>
    public Func<string, string?> From(SchemaPlan schema)
    {
        var settings = "";
        return statement =>
        {
            settings = ScriptRunner.IsSetting(statement) ? statement : settings;
            if (!statement.StartsWith("CREATE OR REPLACE ", StringComparison.Ordinal))
            {
                return ScriptRunner.ExceptSchemas(statement);
            }

            _left.Add(new LastView(schema.Target, settings, statement));
            return null;
        };
    }

    /// <returns>The views that could not be created.</returns>
    /// <exception cref="DatabaseException">The server rejected a view for a reason other than a missing dependency.</exception>
    public async Task<IReadOnlyList<Finding>> MakeAsync(CancellationToken cancellationToken)
    {
        await using var sessions = new ConnectionPool(server);
        int before;
        do
        {
            before = _left.Count;
            foreach (var view in _left.ToList())
            {
                await sessions.UseAsync(
                    view.Schema,
                    session => TryAsync(session, view, cancellationToken),
                    cancellationToken
                );
            }
        } while (_left.Count > 0 && _left.Count < before);

        foreach (var view in _left)
        {
            // Drop the placeholder, which could be mistaken for the real view.
            await using var session = await server.OpenAsync(view.Schema, cancellationToken);
            await session.ExecuteAsync($"DROP VIEW IF EXISTS {Sql.Name(view.Name)}", view.Making, cancellationToken);
        }

        return [.. _left.Select(view => view.Finding)];
    }

    private async Task TryAsync(MySqlSession session, LastView view, CancellationToken cancellationToken)
    {
        await session.ExecuteAsync(new SqlModes(session.Flavour).Known(view.Settings), view.Making, cancellationToken);
        try
        {
            await session.ExecuteAsync(view.Statement, view.Making, cancellationToken);
            _left.Remove(view);
        }
        // A server that checks privileges first reports a missing table as "access denied" to accounts without them.
        catch (DatabaseException exception)
            when (ViewCheck.IsMissing(exception.Number) || exception.Number == MySqlErrorCode.TableAccessDenied)
        {
            view.Missing = exception.InnerException?.Message ?? exception.Message;
        }
    }

    private sealed class LastView(string schema, string settings, string statement)
    {
        public string Schema => schema;

        public string Settings => settings;

        public string Statement => statement;

        public string Name { get; } =
            SqlScan.Names(statement[statement.IndexOf(" VIEW ", StringComparison.Ordinal)..]).First();

        public string Making => $"create the view {Sql.Name(schema, Name)}";

        /// <summary>The server's error from the last attempt.</summary>
        public string Missing { get; set; } = "";

        public Finding Finding =>
            new(
                Severity.Warning,
                Codes.Mysql.ViewBroken,
                $"{schema}.{Name}",
                $"the view was not created, because it reads objects that are not on this server or that this account may not read: {Missing}",
                "also restore the schema that it reads (the cluster's mysql.schemas in dr.yaml), or create it manually from the point's code script"
            );
    }
}
