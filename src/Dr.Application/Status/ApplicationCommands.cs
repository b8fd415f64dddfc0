using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Catalogs;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Protection;
using Dr.Segments;

namespace Dr.Application.Status;

/// <summary>Complete commands for one application, with its newest good backup. Pure.</summary>
public static class ApplicationCommands
{
    /// <param name="backUp">The command that backs up its cluster.</param>
    /// <param name="options">Those that select its cluster and its store, each with a space before it.</param>
    public static IEnumerable<Example> Of(ApplicationReport report, string backUp, string options)
    {
        var (_, _, application, timeline) = report;
        var name = application.Name;
        if (application.Deleted is { } deleted)
        {
            yield return new(RestoreOf(deleted, options), "Restore it");
            yield break;
        }

        yield return new($"{backUp} --namespace {name}", "Back it up before a change");
        yield return Restore($"history namespace/{name} --since 24h", "See what has changed");
        var good = timeline.Backups.Where(backup => backup.Problem is null || backup.HasOnlyFiles).ToList();
        if (good.Find(backup => !backup.HasOnlyFiles) is { } whole)
        {
            yield return Restore(
                $"rollback namespace/{name} {OptionOf(whole)}",
                $"Roll it back to {HumanText.Time(whole.Time)}"
            );
        }

        yield return Restore($"restore namespace/{name} --before-deletion", "Restore it after a deletion");
        if (good is not [var newest, ..])
        {
            yield break;
        }

        var state = newest.Point is { } point ? $"{point}" : $"{PointSelector.Latest} {OptionOf(newest)}";
        // A server comes before a file, which has no version.
        var queryable = application.Databases.Where(database => database.HasSql);
        if (queryable.MinBy(database => database.Version is null) is { } database)
        {
            yield return Restore(
                $"sql {state} {SshCommandLine.QuoteIfNeeded(database.Name)}",
                "Query a copy of its database"
            );
        }

        var claims = application.Claims.Where(claim => claim.Moment is not null);
        if (claims.MinBy(CountDatabases) is { } files)
        {
            yield return new(
                $"dr-restore get {state} volumes:{files.Name}{options} > {Path.GetFileName(files.Name)}.tar",
                "Save the files of a claim"
            );
        }

        int CountDatabases(StoredClaim claim) =>
            application.Databases.Count(database =>
                database.Name.StartsWith($"{claim.Name}:", StringComparison.Ordinal)
            );

        Example Restore(string arguments, string purpose) => new($"dr-restore {arguments}{options}", purpose);
    }

    /// <inheritdoc cref="Of" path="/param[@name='options']"/>
    public static string RestoreOf(DeletedApplication deleted, string options) =>
        $"dr-restore restore namespace/{deleted.Name} {(deleted.HasChanges ? "--before-deletion" : OptionOf(deleted.Backup))}{options}";

    /// <summary>The options that select a cluster and its store, each with a space before it.</summary>
    /// <param name="given">Those that select the store; null for the primary store of that file.</param>
    public static string OptionsFor(DrConfiguration configuration, ClusterName cluster, string? given = null) =>
        (configuration.Clusters.Count > 1 ? $" --cluster {cluster}" : "") + (given ?? FileOption(configuration));

    /// <summary>How <c>rollback</c> and <c>restore</c> name a backup.</summary>
    public static string OptionOf(ApplicationBackup backup) =>
        backup.Point is { } point ? $"--from {point}" : $"--at {RestoreMoment.Text(backup.Time)}";

    internal static string FileOption(DrConfiguration configuration) =>
        configuration.File == ConfigurationFile.SystemWide || configuration.Kit is not null
            ? ""
            : $" --config {SshCommandLine.QuoteIfNeeded(configuration.File)}";

    /// <summary>The options of an invocation that all commands share, each with a space before it.</summary>
    internal static string GivenIn(Invocation invocation) =>
        string.Concat(
            from option in invocation.Options.OfType<Option<string>>()
            where option.Recursive && invocation.IsGiven(option)
            select $" {option.Name} {SshCommandLine.QuoteIfNeeded(invocation.Value(option)!)}"
        );
}
