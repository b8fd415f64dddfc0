namespace Dr.EndToEnd.Tests.Kit;

/// <summary>One call of either program: the released binary from <c>$DR_PROGRAMS</c> if that is set, otherwise the build output.</summary>
internal sealed record ProgramCall(string Program, string Folder, IReadOnlyList<string> Arguments)
{
    public static string Service { get; } = Built("Dr.Service", "dr-service");

    public static string Restore { get; } = Built("Dr.Restore", "dr-restore");

    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>A wrapper command that execs the program: <c>nsenter</c>, <c>env</c>.</summary>
    public IReadOnlyList<string> Prefix { get; init; } = [];

    public async Task<ProgramResult> RunAsync(CancellationToken cancellationToken)
    {
        using var program = RunningProgram.Start(this);
        return await program.EndAsync(cancellationToken);
    }

    // why: the test folder has the merged dependencies of both programs, so one program lacks assemblies there that the other gets from its
    // framework
    private static string Built(string project, string program)
    {
        if (System.Environment.GetEnvironmentVariable("DR_PROGRAMS") is { Length: > 0 } released)
        {
            return Path.Combine(released, program);
        }

        var own = new DirectoryInfo(Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory));
        return Path.Combine(own.Parent!.Parent!.FullName, project, own.Name, program);
    }
}
