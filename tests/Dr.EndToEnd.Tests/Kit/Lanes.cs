namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// Tests run two at a time: a restore mostly waits for servers, so two tests fill two cores. Classes that modify a shared server are in the
/// same lane, so that their tests do not interfere. All other classes run alongside the lanes and use the remaining capacity:
/// <see cref="SharedSource"/> and <see cref="SharedPoint"/> are read-only.
/// </summary>
internal static class Lanes
{
    public const string Databases = "databases";
    public const string Objects = "objects";

    /// <summary>For tests that use the lab.</summary>
    public const string Machines = "machines";
}
