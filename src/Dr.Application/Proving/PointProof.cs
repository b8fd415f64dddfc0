using Dr.Application.Configuration;
using Dr.Application.Tools;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Modules.Restores;
using Dr.Modules.Sandboxes;
using Dr.Runs;

namespace Dr.Application.Proving;

/// <summary>Proves a point on this machine and signs the result. Reads every key first, so that a missing one fails at once.</summary>
public sealed class PointProof : IDisposable
{
    private const string Ending = ".sandbox";
    private static readonly EnumerationOptions s_whatCanBeRead = new() { IgnoreInaccessible = true };
    private readonly DrConfiguration _configuration;
    private readonly ClusterOptions _cluster;
    private readonly ProgramEnvironment _environment;
    private readonly ConfiguredPoints _points;
    private readonly ProofRecorder _recorder;

    /// <param name="program">The program name that is recorded in the proof.</param>
    /// <exception cref="KeyException">A key is missing: signing key, trusted key or identity.</exception>
    public PointProof(
        DrConfiguration configuration,
        ClusterOptions cluster,
        string program,
        ProgramEnvironment environment
    )
    {
        (_configuration, _cluster, _environment) = (configuration, cluster, environment);
        _points = new ConfiguredPoints(configuration, cluster, environment);
        _points.ReadIdentities();
        _recorder = new ProofRecorder(configuration, _points.Layout, program, environment);
    }

    /// <summary>The folder of a cluster's sandbox.</summary>
    /// <remarks>
    /// Its content is deleted repeatedly, so the name has a distinctive suffix. A file store in the same directory keeps all backups in a
    /// folder with the bare cluster name.
    /// </remarks>
    public static string FolderOf(DrConfiguration configuration, ClusterOptions cluster) =>
        Path.Combine(cluster.Proof.Directory ?? StandardFolder(configuration), $"{cluster.Name}{Ending}");

    /// <summary>The folder of a sandbox in which a command reads a point. A proof and other commands may run at the same time.</summary>
    public static string ReadingFolderOf(DrConfiguration configuration, ClusterOptions cluster, int slot) =>
        $"{FolderOf(configuration, cluster)[..^Ending.Length]}.{slot}{Ending}";

    /// <summary>The folders in which killed proofs may have left files, including those of clusters that are no longer in dr.yaml.</summary>
    public static IEnumerable<string> FoldersOf(DrConfiguration configuration)
    {
        var today = configuration.Clusters.Select(cluster => FolderOf(configuration, cluster)).ToList();
        return today
            .Select(folder => Path.GetDirectoryName(folder)!)
            .Append(StandardFolder(configuration))
            .Distinct()
            .Where(Directory.Exists)
            .SelectMany(parent => Directory.GetDirectories(parent, $"*{Ending}", s_whatCanBeRead))
            // Other programs may use the same parent folder and suffix.
            .Where(folder => File.Exists(Sandbox.LockOf(folder)))
            .Union(today);
    }

    /// <summary>Removes what a killed proof left in its folder, unless another proof is running there.</summary>
    public static Task SweepAsync(string folder, TimeProvider clock) => Sandbox.SweepAsync(folder, clock);

    /// <param name="point">See <see cref="Catalogs.PointSelector"/>.</param>
    /// <param name="cancellationToken">Cancels the proof; nothing is left behind.</param>
    /// <exception cref="DrException">The result is inconclusive; nothing was recorded.</exception>
    public async Task<ProofReport> RunAsync(
        string point,
        IProgress<RunEvent> progress,
        CancellationToken cancellationToken
    )
    {
        var opened = await _points.OpenAsync(point, cancellationToken);
        if (await StoredTools.UpdateAsync(_configuration, _cluster, _environment, cancellationToken) is { } failure)
        {
            progress.Report(
                new RunEvent(
                    "proof/tools",
                    RunEventKind.Progressed,
                    $"the programs in the store are not used: {failure.Message}"
                )
            );
        }

        var trial = await SandboxTrial
            .Of(_cluster, _configuration, _environment, progress)
            .RunAsync(
                new RestoreSource.FromPoint(opened, _points.Opening()) { Catalog = _points.Catalog },
                cancellationToken
            );
        var proof = await _recorder.RecordAsync(opened, trial, cancellationToken);
        var changes = new ChangesProof(
            _points,
            _cluster.Proof,
            FolderOf(_configuration, _cluster),
            _environment,
            progress
        );
        // Replayed changes cannot be compared with a damaged point.
        var replayed = trial.Passed is false ? null : await changes.RunAsync(opened, cancellationToken);
        if (proof is not null && replayed is { Outcome: ErrorCode.Damaged } or { LogBytesPerSecond: not null })
        {
            await _recorder.RecordAsync(proof, replayed, cancellationToken);
        }

        return new ProofReport(opened.Id, _cluster.Name, trial, proof) { Changes = replayed };
    }

    public void Dispose()
    {
        _recorder.Dispose();
        _points.Dispose();
    }

    private static string StandardFolder(DrConfiguration configuration) => Path.Combine(configuration.State, "proof");
}
