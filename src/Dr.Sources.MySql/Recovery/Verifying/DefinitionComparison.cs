using Dr.Findings;
using Dr.Sources.MySql.Format;
using Dr.Sources.MySql.Recovery.Preflight;
using Dr.Sources.MySql.Schemas;

namespace Dr.Sources.MySql.Recovery.Verifying;

/// <summary>Compares a restored schema's definitions with the captured ones. Pure.</summary>
internal static class DefinitionComparison
{
    private const string Again = "do not use this database; restore again, and report this if it happens again";

    /// <param name="facts">As captured.</param>
    /// <param name="model">As restored.</param>
    /// <param name="isSameServer">Whether flavour and version are equal. If so, the SHOW CREATE output must be equal too.</param>
    public static IReadOnlyList<Finding> Of(MySqlSchemaFacts facts, SchemaModel model, bool isSameServer) =>
        [
            .. Tables(facts, model, isSameServer),
            .. Objects(
                model.Name,
                [.. facts.Sequences, .. facts.Views, .. facts.Routines, .. facts.Triggers],
                model.Objects,
                isSameServer
            ),
            .. facts.Views.Where(view => view.Broken is not null).Select(view => Broken(model.Name, view)),
        ];

    /// <summary>Compares events, which are created after verification. A missing event is not damage: the server may have dropped it.</summary>
    public static IEnumerable<Finding> OfEvents(
        string schema,
        IReadOnlyList<MySqlObjectFacts> captured,
        IReadOnlyList<StoredObject> restored,
        bool isSameServer
    ) =>
        Objects(schema, captured, restored, isSameServer)
            .Select(finding =>
                finding.IsDamage
                    ? new Finding(
                        Severity.Warning,
                        Codes.Mysql.EventMissing,
                        finding.Subject,
                        "the event is missing: its only scheduled time has passed, or the server does not know its time zone",
                        "if it is still needed, create it manually from the point's events script; `mariadb-tzinfo-to-sql /usr/share/zoneinfo | mariadb mysql` loads time zones"
                    )
                    : finding
            );

    private static IEnumerable<Finding> Tables(MySqlSchemaFacts facts, SchemaModel model, bool isSameServer)
    {
        var restored = model.Tables.ToDictionary(table => table.Name, StringComparer.Ordinal);
        foreach (var table in facts.Tables)
        {
            var subject = $"{model.Name}.{table.Name}";
            if (!restored.TryGetValue(table.Name, out var now))
            {
                yield return new Finding(Severity.Critical, Codes.Mysql.TableMissing, subject, "is missing", Again)
                {
                    IsDamage = true,
                };
                continue;
            }

            var changes = Changes(table, now).ToList();
            if (changes.Count > 0)
            {
                yield return new Finding(
                    Severity.Warning,
                    Codes.Mysql.TableDiffers,
                    subject,
                    $"differs from the captured table: {string.Join(", ", changes)}",
                    "check whether the server's settings or version cause this, and whether it affects Rancher"
                );
            }
            else if (
                isSameServer
                && now.Definition.Digest != table.Definition
                && now.Definition.DigestWithoutRowFormat != table.Definition
            )
            {
                yield return new Finding(
                    Severity.Warning,
                    Codes.Mysql.DefinitionDiffers,
                    subject,
                    "SHOW CREATE TABLE differs from the output on the captured server",
                    "compare it with the schema script of the point: `dr-restore fetch` writes it"
                );
            }
        }
    }

    private static IEnumerable<string> Changes(MySqlTableFacts then, TableModel now)
    {
        (string What, string Then, string Now)[] properties =
        [
            ("engine", then.Engine, now.Engine),
            ("row format", then.RowFormat, now.RowFormat),
            ("collation", CollationName.Newer(then.Collation), CollationName.Newer(now.Collation)),
            ("foreign keys", $"{then.ForeignKeys.Count}", $"{now.ForeignKeys.Count}"),
        ];
        return properties
            .Where(property => !property.Then.Equals(property.Now, StringComparison.OrdinalIgnoreCase))
            .Select(property => $"{property.What} {property.Now}, was {property.Then}");
    }

    private static IEnumerable<Finding> Objects(
        string schema,
        IEnumerable<MySqlObjectFacts> captured,
        IEnumerable<StoredObject> objects,
        bool isSameServer
    )
    {
        var restored = objects.Select(item => item.Facts).ToDictionary(item => (item.Kind, item.Name));
        foreach (var item in captured.Where(item => item.Broken is null))
        {
            var subject = $"{schema}.{item.Name}";
            if (!restored.TryGetValue((item.Kind, item.Name), out var now))
            {
                yield return new Finding(
                    Severity.Critical,
                    Codes.Mysql.ObjectMissing,
                    subject,
                    $"the {item.Kind} is missing",
                    Again
                )
                {
                    IsDamage = true,
                };
            }
            else if (now.Definer != item.Definer || (isSameServer && now.Definition != item.Definition))
            {
                yield return new Finding(
                    Severity.Warning,
                    Codes.Mysql.DefinitionDiffers,
                    subject,
                    $"the {item.Kind} differs from the captured one"
                        + (now.Definer == item.Definer ? "" : $": it runs as {now.Definer}, and ran as {item.Definer}"),
                    "compare it with the code script of the point: `dr-restore fetch` writes it"
                );
            }
        }
    }

    private static Finding Broken(string schema, MySqlObjectFacts view) =>
        new(
            Severity.Notice,
            Codes.Mysql.ViewBroken,
            $"{schema}.{view.Name}",
            $"the view was broken when it was captured, so it cannot be created: {view.Broken}",
            "its definition is in the point's code script, as a comment"
        );
}
