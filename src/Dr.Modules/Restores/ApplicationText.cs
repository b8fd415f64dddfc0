using Dr.Infrastructure.Wording;
using Dr.Recovery;

namespace Dr.Modules.Restores;

/// <summary>Describes when the applications of a rebuild answered. Pure.</summary>
public static class ApplicationText
{
    public static IEnumerable<(string Name, string Text)> Lines(
        double? controlPlaneSeconds,
        IEnumerable<RestoredApplication>? applications
    ) =>
        controlPlaneSeconds is { } seconds
            ?
            [
                ("cluster up", $"after {Duration(seconds)}"),
                .. (applications ?? []).Select(application =>
                    ($"application {application.Name}", Describe(application))
                ),
            ]
            : [];

    private static string Describe(RestoredApplication application) =>
        $"{HumanText.Size(application.Bytes)}; "
        + (
            application is { AnsweredAt: { } time, Seconds: { } seconds }
                ? $"answered after {Duration(seconds)}, at {HumanText.Time(time)}"
                : application.Problem
        );

    private static string Duration(double seconds) => HumanText.Duration(TimeSpan.FromSeconds(seconds));
}
