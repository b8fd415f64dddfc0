namespace Dr.Application.Configuration;

/// <summary>Where runs keep their journals unless dr.yaml says otherwise.</summary>
public static class StateFolder
{
    public const string SystemWide = "/var/lib/dr";

    /// <summary>The default of the packaged service, whose home is <see cref="SystemWide"/>.</summary>
    public const string OfService = $"{SystemWide}/{InHome}";

    private const string InHome = ".local/state/dr";

    public static string Default(Func<string, string?> variable)
    {
        if (variable("XDG_STATE_HOME") is { } state)
        {
            return Path.Combine(state, "dr");
        }

        return Environment.IsPrivilegedProcess || variable("HOME") is not { } home
            ? SystemWide
            : Path.Combine(home, InHome);
    }
}
