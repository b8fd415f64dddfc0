using Dr.Application.Status;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Protection;

namespace Dr.Service.Pages;

/// <summary>The last states of deleted claims and replaced clusters.</summary>
internal static class KeptTable
{
    public static Html Of(IReadOnlyList<KeptState> kept, IReadOnlyList<DeletedApplication> deleted) =>
        $"{KeptStateText.ByHeading(kept, deleted).Select(Section)}";

    private static Html Section(IGrouping<string, KeptState> states) =>
        $"""
            <section id="{(states.First().Exists ? "earlier" : "kept")}"><h2>{states.Key}</h2>
            <div class="wide" tabindex="0" role="region" aria-label="{states.Key}"><table>
            <thead><tr><th scope="col">Name</th><th scope="col">Cause</th><th scope="col" class="number">Size</th>
            <th scope="col">Last state</th><th scope="col">Option for restore</th></tr></thead>
            <tbody>{states.Select(Row)}</tbody></table></div></section>
            """;

    private static Html Row(KeptState state) =>
        $"""
            <tr><th scope="row">{state.Name}</th><td>{state.Why}</td><td class="number">{HumanText.Size(
                state.Backup.Bytes
            )}</td>
            <td>{state.DescribeEnd()}</td><td><code class="whole">{ApplicationCommands.OptionOf(
                state.Backup
            )}</code></td></tr>
            """;
}
