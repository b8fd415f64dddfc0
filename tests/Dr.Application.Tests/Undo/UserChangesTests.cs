using System.Globalization;
using Dr.History.Changes;
using Dr.Modules.Browsing;

namespace Dr.Application.Tests.Undo;

/// <summary>
/// In a story, <c>+</c> creates, <c>~</c> changes and <c>-</c> deletes. <c>2:failed</c> is Helm's record of revision 2, <c>web</c> is an object
/// of the release, and a number alone is a pause in seconds.
/// </summary>
public sealed class UserChangesTests
{
    private const string Install = "+1:pending-install +web 60 ~1:deployed 5";

    [Theory]
    [InlineData($"{Install} ~web", "Install -1 3")]
    [InlineData($"{Install} 3600 ~1:deployed", "Install -1 3")]
    [InlineData(
        $"{Install} +2:pending-upgrade ~2:pending-upgrade +hook 90 ~other -hook ~web ~1:superseded ~2:deployed ~web ~2:deployed",
        "Install -1 3, Upgrade 1-2 7"
    )]
    [InlineData("-1:superseded +3:pending-upgrade ~3:pending-upgrade -web ~2:superseded ~3:deployed", "Upgrade 2-3 6")]
    [InlineData(
        "+2:pending-upgrade ~web 300 ~2:failed +3:pending-rollback ~web ~1:superseded ~3:deployed",
        "Upgrade 1-2 3, Rollback 2-3 4"
    )]
    [InlineData("+2:pending-upgrade ~web 60 ~web", "Upgrade 1-2 2")]
    [InlineData(
        $"{Install} ~1:uninstalling -web 30 -1:uninstalling {Install}",
        "Install -1 3, Uninstall 1- 3, Install -1 3"
    )]
    [InlineData("~2:uninstalling -web ~2:uninstalled", "Uninstall 2- 3")]
    [InlineData($"{Install} -web -1:deployed", "Install -1 3")]
    [InlineData("+1:superseded +2:deployed +restored ~1:superseded ~2:deployed", "")]
    public void Each_command_of_Helm_has_its_revisions_and_its_changes_even_if_the_records_are_encrypted(
        string story,
        string commands
    )
    {
        Assert.Equal(commands, Find(isEncrypted: false));
        Assert.Equal(
            commands.Replace("Rollback", "Upgrade").Replace("Upgrade", "UpgradeOrRollback"),
            Find(isEncrypted: true)
        );

        string Find(bool isEncrypted) =>
            string.Join(
                ", ",
                from found in ReleaseHistory.Find(Parse(story, isEncrypted))
                let helm = found.Operation
                select $"{helm.Command} {helm.From}-{helm.To} {found.Changes.Count}"
            );
    }

    [Theory]
    [InlineData("~web -pod +pod", "web")]
    [InlineData("-Namespace/shop -pod", "Namespace/shop")]
    [InlineData("~other -pod +pod", "other pod")]
    [InlineData("~web 3600 -pod +pod", "web pod")]
    public void A_pod_is_listed_only_if_no_other_change_explains_its_deletion(string story, string listed) =>
        Assert.Equal(
            listed.Split(' '),
            ControllerChanges.Except(Parse(story, isEncrypted: false)).Select(change => change.Name)
        );

    private static IEnumerable<HistoryChange> Parse(string story, bool isEncrypted)
    {
        var now = DateTimeOffset.UnixEpoch;
        foreach (var word in story.Split(' '))
        {
            if (char.IsDigit(word[0]))
            {
                now = now.AddSeconds(int.Parse(word, CultureInfo.InvariantCulture));
                continue;
            }

            var parts = word[1..].Split(':');
            var type = word[0] switch
            {
                '+' => ChangeType.Created,
                '~' => ChangeType.Changed,
                _ => ChangeType.Deleted,
            };
            yield return new("objects", parts[0], type, now)
            {
                After = 1,
                Namespace = "shop",
                IsOfController = parts is ["pod"],
                Origin = OriginOf(parts, isEncrypted) with { Uid = parts[0] },
            };
        }
    }

    private static ChangeOrigin OriginOf(string[] parts, bool isEncrypted) =>
        parts switch
        {
            [var revision, var status] => new()
            {
                Release = "shop/web",
                Revision = int.Parse(revision, CultureInfo.InvariantCulture),
                Status = isEncrypted ? null : status,
                IsEncrypted = isEncrypted,
            },
            ["web"] => new() { Release = "shop/web" },
            ["restored"] => new() { Release = "shop/web", IsRestored = true },
            ["hook"] => new() { IsHook = true },
            ["pod"] => new() { PodOwner = "web" },
            _ => new(),
        };
}
