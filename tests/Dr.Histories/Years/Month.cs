using System.Text.Json.Nodes;

namespace Dr.Histories.Years;

/// <summary>What is checked once a month: offered moments restore (invariant 3), and nothing is kept without a reason (invariant 12).</summary>
internal sealed class Month(YearSite year)
{
    private Site Site => year.Site;

    public void Check()
    {
        var status = year.Status();
        var applications = status["applications"]!.AsArray().Select(application => $"{application!["name"]}");
        foreach (var application in new[] { "shop", Site.Pick([.. applications]) }.Distinct().Where(year.IsHealthy))
        {
            RestoreOffered(application);
        }
        foreach (
            var kept in status["kept"]!
                .AsArray()
                .Where(kept => year.IsHealthy(YearSite.ApplicationOf($"{kept!["name"]}")))
        )
        {
            Compare($"{kept!["name"]}", kept["backup"]!);
        }
        var shown = status["beyondRetention"]!.AsArray().Select(extra => $"{extra!["name"]}");
        var unexplained = Shell.Read($"list_unexplained '{string.Join(' ', shown)}'");
        HistoryException.Require(12, unexplained == "", $"the retention does not explain:\n{unexplained}");
    }

    private void RestoreOffered(string application)
    {
        var timeline = year.Status($"-n {application}")["timeline"]!;
        var offered = timeline["backups"]!.AsArray().Where(backup => backup!["problem"] is null).ToList();
        var claims = year.Claims.Keys.Where(claim => YearSite.ApplicationOf(claim) == application).ToList();
        // That of the hour before the night. The night's own capture is a scheduled one too.
        var hourly = offered.Where(backup => ((DateTimeOffset)backup!["time"]!).UtcDateTime.Hour == 1).Take(1).ToList();
        foreach (var backup in new[] { offered[^1], Site.Pick(offered) }.Union(hourly))
        {
            claims.ForEach(claim => Compare(claim, backup!));
        }
        if (application == "shop")
        {
            year.LoggedCaptures += hourly.Count(backup => Site.Shell.Try($"is_logged {backup!["time"]}").ExitCode == 0);
            RestoreFromLog(timeline["windows"]!.AsArray());
        }
    }

    private void RestoreFromLog(JsonArray all)
    {
        var windows = all.Where(window =>
                $"{window!["source"]}".StartsWith(YearSite.Database, StringComparison.Ordinal)
            )
            .Select(window => new Period((DateTimeOffset)window!["from"]!, (DateTimeOffset)window["until"]!))
            .ToList();

        var oldest = windows.MinBy(window => window.From)!;
        var evening = year.Evenings.Where(time => time > oldest.From && time <= oldest.Until).Take(1);
        foreach (var time in evening.Prepend(oldest.From))
        {
            Compare(YearSite.Database, $"latest --at {time.UtcDateTime:O}", time);
        }
    }

    private void Compare(string claim, JsonNode backup) =>
        Compare(claim, $"{backup["point"] ?? $"latest --at {backup["time"]}"}", (DateTimeOffset)backup["time"]!);

    private void Compare(string claim, string state, DateTimeOffset time)
    {
        var result = Site.Shell.Try(
            claim == YearSite.Database ? $"read_restored_orders {state}" : $"read_restored {claim} {state}"
        );
        var content = result.Require().Output.Trim();
        var period = new Period(time, time.AddSeconds(1));
        HistoryException.Require(
            3,
            year.Claims[claim].Had(content, period),
            $"{claim} of {state} has {content} instead of {string.Join(" or ", year.Claims[claim].ContentsIn(period))}"
        );
    }
}
