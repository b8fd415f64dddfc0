using System.Diagnostics;
using Dr.Manifests;
using Dr.Stores;
using Dr.Testing.CommandLine;

namespace Dr.Service.Tests.Running;

/// <summary>Pipes without a writer in the store of a lab: reading one blocks forever.</summary>
internal sealed class StuckObjects(ProgramFixture fixture)
{
    private readonly List<Action> _undo = [];

    /// <summary>Replaces an artifact, which blocks a verification, proof or drill of the point.</summary>
    public async Task AddArtifactAsync(RecoveryPoint point, string artifact)
    {
        var path = PathOf(LayoutOf(point).InPoint(point.Id, artifact + StoreLayout.SealedSuffix));
        // why there: a point that has lost bytes is known to be damaged, and would not be read at all
        var aside = PathOf(LayoutOf(point).InPoint(point.Id, "aside" + StoreLayout.SealedSuffix));
        File.Move(path, aside);
        await MakePipeAsync(path);
        _undo.Add(() => File.Move(aside, path, overwrite: true));
    }

    /// <summary>Poses as a hold of the point, which blocks a prune of its cluster.</summary>
    public async Task AddHoldAsync(RecoveryPoint point)
    {
        var path = PathOf(LayoutOf(point).Hold(point.Id, point.StartedAt, "held"));
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await MakePipeAsync(path);
        _undo.Add(() => File.Delete(path));
    }

    /// <summary>Restores the store. Readers that are already blocked stay blocked.</summary>
    public void Free()
    {
        _undo.ForEach(undo => undo());
        _undo.Clear();
    }

    private StoreLayout LayoutOf(RecoveryPoint point) => fixture.Points.Layout with { Cluster = point.Cluster };

    private string PathOf(ObjectKey key) => fixture.PathOf($"store/{key}");

    private static async Task MakePipeAsync(string path)
    {
        using var mkfifo = Process.Start("mkfifo", [path]);
        await mkfifo.WaitForExitAsync();
    }
}
