namespace Dr.Modules.Sources;

/// <param name="Columns">A title that begins with <c>&gt;</c> is right-aligned.</param>
public sealed record PlanTable(string Heading, string[] Columns, IEnumerable<string[]> Rows);
