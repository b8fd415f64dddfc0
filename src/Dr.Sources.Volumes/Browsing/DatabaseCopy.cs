using Dr.Errors;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Sources;
using Dr.Proofs;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Proving;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Browsing;

/// <summary>Restores a database as a proof does, and runs one of its clients in place of the check.</summary>
internal sealed class DatabaseCopy(VolumeTools tools, EngineCatalog engines, DatabaseRequest request) : IDatabaseCopy
{
    private const string EarlierPoint =
        "try an earlier point; `dr-restore status -n NAMESPACE` shows the last one in which it passed its check";

    private readonly ProofContext _context = request.Context;

    public Task WriteTableAsync(string table, Stream output, CancellationToken cancellationToken) =>
        UseAsync(
            async (database, served) =>
            {
                var found = FindTable(database, served.Tables, table);
                await found.WriteAsync(
                    new(
                        served.Client,
                        output,
                        Explain,
                        difference => request.Warn($"{found} {difference}"),
                        cancellationToken
                    )
                );

                DrException Explain(HostResult result) =>
                    result.ExitCode == ConfinedClient.NotFound
                        ? NoClient(database)
                        : new(
                            ErrorCode.Failed,
                            $"cannot dump {found} from {database.Name}: {result.Error.Trim().ReplaceLineEndings("; ")}",
                            EarlierPoint
                        );
            },
            cancellationToken
        );

    public Task RunClientAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        UseAsync(
            async (database, served) =>
            {
                request.Note(
                    "this is a temporary copy: all changes, and all files that the client writes, are removed when it ends"
                );
                var code = await served.Client.AttachAsync([.. served.Shell, .. arguments], cancellationToken);
                if (code == ConfinedClient.NotFound)
                {
                    throw NoClient(database);
                }

                if (code != 0)
                {
                    throw new DrException(
                        ErrorCode.Failed,
                        $"the client of {database.Name} ended with exit code {code}",
                        "read its message above; it cannot open your files, so use standard input and output"
                    );
                }
            },
            cancellationToken
        );

    private static ServedTable FindTable(StoredDatabase database, IReadOnlyList<ServedTable> tables, string name) =>
        tables.Where(table => table.Matches(name)).ToList() switch
        {
            [var only] => only,
            [] => throw new DrException(
                ErrorCode.Usage,
                $"{database.Name} has no table '{name}' in that state",
                "if it was dropped, choose an earlier point or --at"
                    + (
                        tables.Count == 0
                            ? ""
                            : $"; the nearest names are {string.Join(", ", Spelling.NearestNames(name.Split('.')[^1], tables.Select(table => table.Name[^1]).Distinct()))}"
                    )
            ),
            var several => throw new DrException(
                ErrorCode.Usage,
                $"{database.Name} has {several.Count} tables named '{name}'",
                $"name one of them: {string.Join(", ", several.Take(10))}"
            ),
        };

    private static DrException NoClient(StoredDatabase database) =>
        new(
            ErrorCode.Failed,
            $"cannot open {database.Name}: neither its image nor this machine has its client",
            $"install {string.Join(" and ", database.Engine.Client!.Tools)} in /usr/bin"
        );

    private static string Describe(EngineVerdict verdict) =>
        verdict.Detail.Length == 0 ? verdict.Reason : $"{verdict.Reason}: {verdict.Detail}";

    private static DrException NotOpened(StoredDatabase database, EngineVerdict verdict) =>
        new(
            verdict.State == SourceProofState.Failed ? ErrorCode.Damaged : ErrorCode.Failed,
            $"cannot open {database.Name}: {Describe(verdict)}",
            verdict.Hint.Length > 0 ? verdict.Hint : EarlierPoint
        );

    private async Task UseAsync(Func<StoredDatabase, ServedDatabase, Task> use, CancellationToken cancellationToken)
    {
        var sandbox = _context.Sandbox;
        var repositories = new PointRepositories(
            tools,
            request.Source,
            DatabaseProof.CacheIn(sandbox),
            cancellationToken
        );
        var (database, facts) = await new DatabaseChoice(engines, repositories, request).ChooseAsync(cancellationToken);
        var programs = new EnginePrograms(_context.Options, _context.Programs, sandbox.Clock);
        var trial = new DatabaseTrial(repositories, facts, sandbox, engines, programs)
        {
            Use = (restored, stop) => ServeAsync(database, restored, use, stop),
        };
        var isGuess = database.Snapshot.Consistency == Consistency.Unknown;
        var verdict =
            DatabaseProof.FindLackOfSpace(sandbox, database.Bytes + (database.Log?.Replay.Bytes ?? 0))
            ?? (isGuess ? null : await trial.FindObstacleAsync(database, cancellationToken))
            ?? (await trial.RunAsync(database, isGuess, cancellationToken)).Verdict
            ?? EngineVerdict.NotChecked("its files are not a database", "name another one");
        if (verdict.State != SourceProofState.Compared)
        {
            throw NotOpened(database, verdict);
        }
    }

    /// <returns>That it has passed if it was used, so that no other programs are tried.</returns>
    private async Task<EngineVerdict> ServeAsync(
        StoredDatabase database,
        RestoredDatabase restored,
        Func<StoredDatabase, ServedDatabase, Task> use,
        CancellationToken cancellationToken
    )
    {
        Task? used = null;

        // An error of the client must not be taken for one of the server.
        var verdict = await database.Engine.Client!.ServeAsync(
            restored,
            served => Task.WhenAny(used = use(database, served)),
            cancellationToken
        );
        if (used is null)
        {
            return verdict;
        }

        if (verdict.State != SourceProofState.Compared)
        {
            request.Warn($"what was read from {database.Name} may be wrong or incomplete: {Describe(verdict)}");
        }

        await used;
        return EngineVerdict.Passed;
    }
}
