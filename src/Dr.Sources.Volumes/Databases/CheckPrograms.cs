using System.Runtime.InteropServices;
using Dr.Infrastructure.Confinement;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The programs that check a database: its own, or those of this machine.</summary>
/// <param name="Server">The path of the main one.</param>
internal sealed record CheckPrograms(string Server, ConfinedPrograms Confined)
{
    /// <summary>For its own programs: where the directory is restored in which they were installed, such as <c>/usr</c>. Otherwise null.</summary>
    public string? ImagePrefix { get; init; }

    /// <summary>The same for the root directory of its container.</summary>
    public string? ImageRoot { get; init; }

    public bool AreOwn => ImagePrefix is not null;

    /// <param name="server">Null if it was not found.</param>
    public static CheckPrograms? Installed(string? server) =>
        server is null ? null : new(server, ConfinedPrograms.In(Path.GetDirectoryName(server)!));

    /// <summary>Why this machine cannot check a database with its own programs; null if it may.</summary>
    public static string? WhyNotOwn(SnapshotDatabase database) =>
        database.Programs is { } programs
            ? WhyNotOwn(programs.Cpu)
            : database.WhyNoPrograms ?? "the point does not have its own programs";

    /// <param name="cpu">See <see cref="StoredPrograms.Cpu"/>.</param>
    /// <inheritdoc cref="WhyNotOwn(SnapshotDatabase)"/>
    public static string? WhyNotOwn(string cpu)
    {
        if (cpu != $"{RuntimeInformation.ProcessArchitecture}")
        {
            return "its own programs are for another CPU";
        }

        return ConfinedPrograms.CanRunUntrusted ? null : "its own programs do not run without Landlock";
    }
}
