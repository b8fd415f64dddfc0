using Dr.Sources.MySql.Dumps;

namespace Dr.Sources.MySql.Binlog;

/// <summary>MariaDB's <c>SET STATEMENT … FOR</c>, which is logged with its statement. Pure.</summary>
internal sealed class StatementPrefix
{
    private readonly List<List<SqlToken>> _assignments = [];

    /// <param name="tokens">Of the whole statement.</param>
    public StatementPrefix(List<SqlToken> tokens)
    {
        while (
            tokens.Count > Length + 1
            && tokens[Length].Is("SET")
            && tokens[Length + 1].Is("STATEMENT")
            && tokens.FindIndex(Length, token => token.Is("FOR")) is > 0 and var end
        )
        {
            // A time limit does not affect the result, and could abort the replay on a slower server.
            _assignments.AddRange(
                SqlClauses
                    .Split(tokens[(Length + 2)..end])
                    .Where(assignment => !assignment[0].Is("max_statement_time", "lock_wait_timeout"))
            );
            Length = end + 1;
        }
    }

    /// <summary>In tokens; 0 if the statement has no prefix.</summary>
    public int Length { get; }

    /// <summary>The tokens of the assignments that are replayed.</summary>
    public IEnumerable<SqlToken> Tokens => _assignments.SelectMany(assignment => assignment);

    /// <summary>The prefix for a replay; may be empty.</summary>
    public string Text =>
        _assignments.Count == 0
            ? ""
            : $"SET STATEMENT {string.Join(", ", _assignments.Select(tokens => tokens[0].Sql[tokens[0].Start..tokens[^1].End]))} FOR ";
}
