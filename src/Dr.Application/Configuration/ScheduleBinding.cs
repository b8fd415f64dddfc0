using Dr.Infrastructure.Yaml;
using Dr.Schedules;

namespace Dr.Application.Configuration;

/// <summary>Reads <c>schedule</c>, at the top level and of one cluster. A cluster inherits the top-level values.</summary>
internal static class ScheduleBinding
{
    private const string Never = "never";
    private const string Auto = "auto";
    private const string AfterBackup = "afterBackup";
    private const string AfterProof = "afterProof";

    public static SchedulePolicy Bind(YamlSection section, SchedulePolicy defaults) =>
        new()
        {
            Backup = section.Optional("backup", Cron, defaults.Backup),
            Volumes = section.Optional("volumes", Volumes, defaults.Volumes),
            PacesVolumes = section.Optional("volumes", text => text == Auto, defaults.PacesVolumes),
            Proof = section.Optional("proof", Proof, defaults.Proof),
            ProofAfterBackup = section.Optional("proof", text => text == AfterBackup, defaults.ProofAfterBackup),
            Prune = section.Optional("prune", Prune, defaults.Prune),
            PruneAfterProof = section.Optional("prune", text => text == AfterProof, defaults.PruneAfterProof),
            Check = section.Optional("check", Cron, defaults.Check),
            Drill = section.Optional("drill", Cron, defaults.Drill),
            TimeZone = section.Optional("timeZone", YamlValues.TimeZone, defaults.TimeZone),
            MakesUpMissed =
                section.Optional("missed", YamlValues.OneOf("run", "skip"), defaults.MakesUpMissed ? "run" : "skip")
                == "run",
            Jitter = section.Optional("jitter", YamlValues.Duration, defaults.Jitter),
        };

    private static CronText? Cron(string text) => text == Never ? null : CronText.Parse(text);

    private static CronText? Volumes(string text) => Cron(text == Auto ? "@hourly" : text);

    private static CronText? Proof(string text) => text == AfterBackup ? null : Cron(text);

    private static CronText? Prune(string text) => text == AfterProof ? null : Cron(text);
}
