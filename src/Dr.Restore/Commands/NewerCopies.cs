using Dr.Application.Configuration;
using Dr.Application.Status;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;

namespace Dr.Restore.Commands;

/// <summary>Compares the copies with the primary store for a request of the newest data, because the primary may have lost some.</summary>
internal static class NewerCopies
{
    /// <returns>A warning for each copy that is ahead, and a notice for each that was not read.</returns>
    public static async Task<IReadOnlyList<Finding>> FindAsync(
        Invocation invocation,
        ConfiguredPoints primary,
        IEnumerable<string> parts,
        CancellationToken cancellationToken
    )
    {
        var configuration = invocation.ReadConfiguration();
        var copies = configuration.Original is null ? configuration.Copies : [];
        return [.. (await Task.WhenAll(copies.Select(copy => CompareAsync(copy.Name)))).OfType<Finding>()];

        async Task<Finding?> CompareAsync(string name)
        {
            var (newer, problem) = await CopyQuery.AskAsync(
                configuration.Using(name),
                configuration.Cluster($"{primary.Layout.Cluster}"),
                invocation.ProgramEnvironment,
                FindBeyondAsync,
                cancellationToken
            );
            if (problem is not null)
            {
                return new(
                    Severity.Notice,
                    Codes.Copy.Failed,
                    name,
                    $"the copy '{name}' was not read, so Dr does not know whether it has newer data: {problem}",
                    $"if the primary store may have lost data, run `dr-restore status --store {name}`"
                );
            }

            return newer is null
                ? null
                : new(
                    Severity.Warning,
                    Codes.Copy.Differs,
                    name,
                    $"the copy '{name}' has {newer}, which the primary store lacks",
                    $"run the command with `--store {name}`, and see runbooks/store-lost.md"
                );
        }

        async Task<string?> FindBeyondAsync(ConfiguredPoints copy, CancellationToken stop)
        {
            var end = await StoreEnd.ReadAsync(copy, invocation.Modules(), stop);
            if (end.Point is null)
            {
                throw new DrException(ErrorCode.NoSuchPoint, "it has no points, so it may not be mounted", "mount it");
            }

            return end.FindBeyond(
                await StoreEnd.ReadAsync(primary, invocation.Modules(), stop),
                parts.Select(invocation.Parts().CarrierOf)
            );
        }
    }
}
