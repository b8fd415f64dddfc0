using System.Globalization;
using System.Text.Json.Nodes;

namespace Dr.Histories.Years;

/// <summary>Lets the service run its jobs of one night, and checks what it reports (invariants 10 and 11).</summary>
internal sealed class Night(YearSite year)
{
    private static readonly TimeSpan s_pageTimeout = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan s_warned = TimeSpan.FromDays(7);

    private Site Site => year.Site;

    /// <param name="withLastHour">Whether the hourly captures before it run too. The clock skips those of other hours.</param>
    public void Run(bool withLastHour)
    {
        var night = year.Clock.NextNight;
        var pages = Site.Chat.Messages.Count;
        AwaitEvening();
        if (withLastHour)
        {
            year.Clock.JumpTo(night.AddHours(-1));
            year.Check(() => Site.Shell.Run($"await has_hourly_capture {NameOf(night.AddHours(-1))}"));
            AwaitEvening();
        }
        year.Clock.JumpTo(night);
        Wake();
        var point = AwaitJobs(night);
        if (year.Unreported.Count > 0)
        {
            // A node that is down pages when the objective is missed.
            year.Clock.JumpTo(night.AddHours(3));
            Wake();
            year.Check(() => AwaitPages(pages));
            year.Unreported.Clear();
        }
        year.Nights++;
        year.GoodPoint = Site.Faults.ContainsKey("shop") ? year.GoodPoint : point;
        year.Check(() => CheckStatus(year.Status(), night));
        year.Check(CheckPages);
    }

    /// <summary>Waits until a point of that time or later is proven with all namespaces, and a prune has followed.</summary>
    /// <returns>Its id.</returns>
    public string AwaitJobs(DateTimeOffset since) =>
        Site.Shell.Try($"await_night {NameOf(since)}").Require().Output.Trim();

    private static string NameOf(DateTimeOffset time) =>
        time.ToString("yyyyMMdd'T'HHmmss", CultureInfo.InvariantCulture);

    private static IEnumerable<string> CriticalIn(string message) =>
        message.Split("\n\n").Where(alert => alert.Contains("CRITICAL", StringComparison.Ordinal));

    private static bool IsAbout(string alert, string application) =>
        alert.Contains(application, StringComparison.Ordinal);

    // In a real day, the service has hours for what an event has started.
    private void AwaitEvening()
    {
        if (!Site.Faults.ContainsKey("shop"))
        {
            year.Evenings.Add(year.Clock.Now);
            var isCovered = Site.Shell.Try($"await is_covered {year.Evenings[^1].UtcDateTime:O}").ExitCode == 0;
            HistoryException.Require(10, isCovered, "the log of the database is not covered");
        }
        Site.Shell.Run("await is_idle");
    }

    // The scheduler notices a jump of the clock after up to 30 s. The end of any job makes the service look at once.
    private void Wake() => Site.Shell.Run("await request_job verify");

    private void AwaitPages(int earlier)
    {
        SpinWait.SpinUntil(() => !Unpaged().Any(), s_pageTimeout);
        HistoryException.Require(11, !Unpaged().Any(), $"no page for {string.Join(", ", Unpaged())}");

        IEnumerable<string> Unpaged() =>
            year.Unreported.Where(application =>
                !Site.Chat.Messages.Skip(earlier).SelectMany(CriticalIn).Any(alert => IsAbout(alert, application))
            );
    }

    /// <summary>Takes the pages so far. Each must be for an application that has a fault.</summary>
    private void CheckPages()
    {
        while (Site.Chat.Messages.TryDequeue(out var message))
        {
            foreach (var alert in CriticalIn(message))
            {
                HistoryException.Require(
                    10,
                    year.Broken.Any(broken => broken.Value >= year.Nights && IsAbout(alert, broken.Key)),
                    $"a page without a fault: {message}"
                );
            }
        }
    }

    private void CheckStatus(JsonNode status, DateTimeOffset night)
    {
        var found = status["findings"]!
            .AsArray()
            .Where(finding => !IsOfFault(finding!) && !IsReminder(finding!))
            .Select(finding => $"{finding!["code"]} {finding["subject"]}")
            .ToHashSet();
        var losses = year.Losses.Where(loss => !Site.Faults.ContainsKey(YearSite.ApplicationOf(loss.Key)));
        var expected = losses.Where(loss => night - loss.Value < s_warned).Select(loss => $"volumes.shrunk {loss.Key}");
        var allowed = losses.Where(loss => night - loss.Value <= s_warned).Select(loss => $"volumes.shrunk {loss.Key}");
        HistoryException.Require(
            10,
            found.IsSupersetOf(expected) && found.IsSubsetOf(allowed),
            $"status reports [{string.Join(", ", found)}] instead of [{string.Join(", ", expected)}]"
        );

        var kept = status["kept"]!.AsArray().Select(state => $"{state!["name"]}");
        var missing = year
            .Gone.Where(gone => (night - gone.Value).TotalDays < 23 && year.IsHealthy(YearSite.ApplicationOf(gone.Key)))
            .Select(gone => gone.Key)
            .Except(kept);
        HistoryException.Require(4, !missing.Any(), $"status does not list {string.Join(", ", missing)} as gone");
    }

    private bool IsOfFault(JsonNode finding) =>
        $"{finding["subject"]}".Split('/')[0] is var application
        && (!year.IsHealthy(application) || (year.Broken.ContainsKey(application) && IsOfOlderPoint(finding)));

    // Only a person can test the offline identity, and is asked to every quarter.
    private static bool IsReminder(JsonNode finding) =>
        $"{finding["severity"]} {finding["code"]}" == "warning keys.unproven";

    // A point that has failed a check is reported until it is read again.
    private static bool IsOfOlderPoint(JsonNode finding) =>
        $"{finding["severity"]} {finding["code"]}" == "warning volumes.damaged";
}
