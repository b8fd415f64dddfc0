using Dr.Application.Status;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Protection;

namespace Dr.Service.Pages;

/// <summary>The last states of deleted claims and replaced clusters.</summary>
internal static class KeptTable
{
    public static Html Of(IReadOnlyList<KeptState> kept) =>
        kept.Count == 0
            ? Html.None
            : $"""
                <section id="kept"><h2>{KeptStateText.Heading}</h2>
                <div class="wide" tabindex="0" role="region" aria-label="{KeptStateText.Heading}"><table>
                <thead><tr><th scope="col">Name</th><th scope="col">Cause</th><th scope="col" class="number">Size</th>
                <th scope="col">Last backup</th><th scope="col">Option for restore</th></tr></thead>
                <tbody>{kept.Select(Row)}</tbody></table></div></section>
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
