using Dr.Application.Configuration;
using Dr.Capture;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Hosts;
using Dr.Leases;
using Dr.Manifests;
using Dr.Pipelines.Age;
using Dr.Runs;
using Dr.Testing.Points;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>
/// A point whose data was wrong before it was sealed. All digests and signatures are valid, so only restoring and comparing detects it. It
/// is built from the newest point of a stage, with one artifact changed.
/// </summary>
internal static class FalsePoint
{
    /// <param name="stage">Receives the result as its newest point.</param>
    /// <param name="change">Given an artifact's name, returns the bytes that a faulty source would have sent.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public static async Task MakeAsync(
        Stage stage,
        Func<string, byte[], byte[]> change,
        CancellationToken cancellationToken
    )
    {
        var environment = ProgramEnvironment.OfProcess();
        var configuration = DrConfiguration.Read(stage.File("dr.yaml"), environment.Variable);
        var points = new ConfiguredPoints(configuration, configuration.Clusters[0], environment);
        var point = await points.OpenAsync("latest", cancellationToken);
        var sources = await ReadAsync(points, point, change, cancellationToken);
        using var key = new ConfiguredKeys(configuration, environment.Variable).ReadSigningKey();
        var store = ConfiguredStore.Open(configuration.Store, environment);
        IReadOnlyList<Recipient> recipients = [.. points.ReadIdentities().Select(identity => identity.Recipient)];
        var silent = new Progress<RunEvent>();
        await new BackupRun(
            sources,
            store,
            points.Layout,
            new ArtifactSealer(store, points.Layout, recipients, environment.Random, silent),
            new StoreLeases(store, points.Layout, new LinuxLeaseHolders(), environment.Clock),
            key,
            point.Manifest.CreatedBy,
            [point],
            environment.Clock,
            environment.Random,
            silent
        ).RunAsync(cancellationToken);
    }

    private static async Task<IReadOnlyList<ISource>> ReadAsync(
        ConfiguredPoints points,
        RecoveryPoint point,
        Func<string, byte[], byte[]> change,
        CancellationToken cancellationToken
    )
    {
        var (reader, changed) = (points.Opening(), 0);
        var contents = await reader.ReadContentsAsync(point, cancellationToken);
        var artifacts = new List<(string Name, byte[] Content)>();
        foreach (var artifact in point.Manifest.Artifacts)
        {
            using var plain = new MemoryStream();
            await reader.OpenArtifactAsync(
                point,
                contents,
                artifact.Name,
                (source, stop) => source.CopyToAsync(plain, stop),
                cancellationToken
            );
            var sent = change($"{artifact.Name}", plain.ToArray());
            changed += sent.AsSpan().SequenceEqual(plain.ToArray()) ? 0 : 1;
            artifacts.Add(($"{artifact.Name}", sent));
        }

        Assert.True(changed > 0, "no artifact was changed, so the point is a good one");
        return
        [
            .. point.Manifest.Sources.Select(source => new BytesSource(
                source.Key,
                [.. artifacts.Where(artifact => artifact.Name.StartsWith($"{source.Key}/", StringComparison.Ordinal))]
            )
            {
                Facts = source.Value!.DeepClone().AsObject(),
                SealedFacts = contents.Sources?[source.Key]?.DeepClone().AsObject(),
            }),
        ];
    }
}
