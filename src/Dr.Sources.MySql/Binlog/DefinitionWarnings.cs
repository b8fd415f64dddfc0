using Dr.Findings;
using Dr.Segments;

namespace Dr.Sources.MySql.Binlog;

/// <summary>Reports replayed DDL whose result may differ from that on the source. Pure.</summary>
/// <param name="captured">The source's global variables, as the point has them.</param>
/// <param name="targetZone">The target's <c>system_time_zone</c>.</param>
internal sealed class DefinitionWarnings(
    IEnumerable<string> schemas,
    IReadOnlyDictionary<string, string> captured,
    string? targetZone
)
{
    private readonly HashSet<string> _schemas = new(schemas, StringComparer.OrdinalIgnoreCase);

    public IEnumerable<Finding> Of(LoggedStatement statement, DateTimeOffset time)
    {
        // Segments of earlier releases can hold DDL that cannot be repeated.
        var reason = statement.FindUnrepeatable(_schemas);
        if (
            statement.UsesSystemTimeZone
            && captured.TryGetValue("system_time_zone", out var zone)
            && zone != targetZone
        )
        {
            reason ??= $"uses the system time zone, which was {zone} on the source and is {targetZone} here";
        }

        if (reason is not null)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Mysql.ChangeNotExact,
                statement.Subject,
                $"may differ from the source: the DDL statement of {RestoreMoment.Text(time)} {reason}",
                "check its data, or restore from a point that was taken after that time"
            );
        }
    }
}
