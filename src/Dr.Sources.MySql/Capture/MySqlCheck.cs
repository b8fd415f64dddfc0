using Dr.Infrastructure.Wording;
using Dr.Modules.Checks;
using Dr.Modules.Sources;

namespace Dr.Sources.MySql.Capture;

/// <summary>Checks a MySQL or MariaDB server's health, the account's privileges, and Rancher's requirements.</summary>
internal sealed class MySqlCheck(SourceContext context, CheckList list)
{
    public async Task<string> InspectAsync(MySqlOptions mysql, CancellationToken cancellationToken)
    {
        var inspection = await ServerCheck.RunAsync(
            mysql.Connection,
            mysql.Capture,
            context.Variable,
            cancellationToken
        );
        list.Find(inspection.Findings);
        list.Tokens.AddBootstrapKeys(
            await KineTable.ListKeysAsync(
                mysql.Connection,
                mysql.Capture.Schemas,
                ServerTokenCheck.Prefix,
                context.Variable,
                cancellationToken
            )
        );
        list.Find(MySqlOptions.Identity.Compare(context.Cluster, inspection.Survey.Rancher?.Id, context.Newest));
        list.Find(RancherRequirements.Of(inspection.Survey, mysql.Capture.RancherNodes, mysql.Connection.Endpoint));
        foreach (var schema in inspection.Schemas)
        {
            var text = $"{HumanText.Count(schema.Tables, "table")}, about {HumanText.Size(schema.Size)}";
            list.Add(new CheckItem("mysql schema", schema.Name, true, text, "", null));
        }

        return $"{inspection.Survey.Flavour.VersionText}, {inspection.Survey.Role}, would be read by {inspection.Strategy}";
    }
}
