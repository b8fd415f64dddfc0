using Dr.Errors;
using Dr.Modules.Restores;

namespace Dr.Modules.Sources;

/// <summary>One database inside the data of a source. Each method restores it into the sandbox, and removes it afterwards.</summary>
/// <remarks>They throw a <see cref="DrException"/> if a name matches nothing or several, or if the database or its client fails.</remarks>
public interface IDatabaseCopy
{
    /// <summary>Writes one table as SQL. The output is complete only when this returns.</summary>
    Task WriteTableAsync(string table, Stream output, CancellationToken cancellationToken);

    /// <summary>Runs its engine's client with the input and the outputs of this process.</summary>
    Task RunClientAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken);
}

/// <param name="Name">As the status names the database, or a prefix that has only one.</param>
/// <param name="Source">With its catalog.</param>
/// <param name="Note">Takes a line of progress.</param>
/// <param name="Warn">Takes each reason why the copy may differ from the requested state.</param>
public sealed record DatabaseRequest(
    string Name,
    RestoreSource.FromPoint Source,
    ProofContext Context,
    Action<string> Note,
    Action<string> Warn
);
