using System.Globalization;
using Dr.Infrastructure.WebMarkup;
using Dr.Infrastructure.Wording;
using Dr.Proofs;
using Dr.Protection;
using Dr.Service.Status;
using Dr.Service.Work;

namespace Dr.Service.Pages;

/// <summary>The labels of the web interface. Every colour is accompanied by text.</summary>
internal static class PageLabels
{
    public static string Of(Health health) =>
        health switch
        {
            Health.Protected => "Protected",
            Health.Attention => "Needs attention",
            Health.Unprotected => "Not protected",
            _ => "Unknown",
        };

    public static string Of(NightState state) =>
        state switch
        {
            NightState.None => "no point",
            _ => state.Word(),
        };

    public static string Of(PointState state) => state == PointState.Suspect ? "failed its check" : state.Word();

    public static string Of(JobKind kind) =>
        kind switch
        {
            JobKind.Backup => "backup",
            JobKind.Verify => "verification",
            JobKind.Prove => "proof",
            JobKind.Prune => "pruning",
            JobKind.Check => "check",
            JobKind.Volumes => "volume backup",
            _ => "drill",
        };

    /// <summary>A relative time, with the exact time as its tooltip.</summary>
    public static Html When(DateTimeOffset time, DateTimeOffset now) =>
        Time(time, time > now ? $"in {HumanText.Rough(time - now)}" : $"{HumanText.Rough(now - time)} ago");

    public static Html Exactly(DateTimeOffset time) =>
        Time(time, time.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture));

    private static Html Time(DateTimeOffset time, string text) =>
        $"""<time datetime="{time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)}" title="{HumanText.Time(time)}">{text}</time>""";
}
