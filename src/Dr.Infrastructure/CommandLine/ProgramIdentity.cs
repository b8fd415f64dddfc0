using System.Reflection;
using Dr.Manifests;

namespace Dr.Infrastructure.CommandLine;

/// <summary>The author recorded in documents: the program, its version and the machine.</summary>
public static class ProgramIdentity
{
    public static CreatedBy Of(string program) => new(program, Version, Environment.MachineName);

    // Only the programs have a version; the libraries do not.
    private static string Version { get; } =
        Assembly
            .GetEntryAssembly()!
            .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion.Split('+')[0];
}
