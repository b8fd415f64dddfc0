using Dr.Application.Status;
using Dr.Infrastructure.WebMarkup;
using Dr.Proofs;

namespace Dr.Service.Pages;

/// <summary>The databases on an application's volumes: how each was copied, and when it last passed its check.</summary>
internal static class DatabaseTable
{
    public static Html Of(IReadOnlyList<DatabaseStatus> databases) =>
        databases.Count == 0
            ? Html.None
            : $"""
                <section><h2>Databases</h2>
                <div class="wide" tabindex="0" role="region" aria-label="Databases"><table>
                <thead><tr><th scope="col">Database</th><th scope="col">Engine</th><th scope="col">Snapshot</th><th scope="col">Check</th></tr></thead>
                <tbody>{ListedDatabase.Of(databases).Select(Row)}</tbody></table></div></section>
                """;

    private static Html Row(ListedDatabase database) =>
        database.Members is [var only]
            ? Row(only)
            : $"""
                <tr><th scope="row" class="path">{database.Name}</th><td>{database.Summary}</td><td>{database.Copy}</td>
                <td>{database.Members.Select(Member)}</td></tr>
                """;

    private static Html Member(DatabaseStatus member) =>
        $"<div><b>{member.Member!.Role}</b> {member.Name}: {member.DescribeChecks()}{NextStep.Of(member.NotChecked?.Hint ?? "")}</div>";

    private static Html Row(DatabaseStatus database) =>
        $"""
            <tr><th scope="row" class="path">{database.Name}</th><td>{database.DescribeEngine()}</td><td>{database.Copy}</td>
            <td>{database.DescribeChecks()}{NextStep.Of(database.NotChecked?.Hint ?? "")}</td></tr>
            """;
}
