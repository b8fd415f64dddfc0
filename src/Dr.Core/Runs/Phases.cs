namespace Dr.Runs;

/// <summary>The phases in which commands show their progress.</summary>
public static class Phases
{
    public const string Check = "checking the target";
    public const string Prepare = "preparing the data";
    public const string Stop = "stopping the workloads";
    public const string Restore = "restoring";
    public const string StartCluster = "starting the cluster";
    public const string RestoreApplications = "restoring the applications";
    public const string Start = "waiting for the workloads";
    public const string Verify = "verifying";
    public const string BackUpVolumes = "backing up the volumes";
    public const string BackUpCluster = "backing up the cluster";
    public const string CheckDatabases = "checking the databases";
    public const string Replay = "replaying the stored changes";
}
