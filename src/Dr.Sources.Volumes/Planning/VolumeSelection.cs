using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Planning;

/// <summary>Applies <c>--select</c> and <c>volumes.exclude</c>. Pure.</summary>
internal static class VolumeSelection
{
    /// <summary>The volumes that the inventory asks for.</summary>
    /// <exception cref="DrException">An entry of the selection matches nothing (<see cref="ErrorCode.Usage"/>).</exception>
    public static IReadOnlyList<VolumeSnapshot> Choose(
        VolumesInventory inventory,
        IReadOnlyList<VolumeSnapshot> snapshots
    ) =>
        inventory.Select.FirstOrDefault(entry =>
            !snapshots.Any(snapshot => Matches(entry, snapshot.Name, snapshot.Volume))
        )
            is { } unknown
            ? throw new DrException(
                ErrorCode.Usage,
                $"--select {unknown} matches no volume of this point",
                "write PersistentVolumeClaim/NAMESPACE/NAME, PersistentVolume/NAME or namespace/NAME; `dr-restore ls POINT volumes` lists the volumes"
            )
            : [.. snapshots.Where(snapshot => IsRequested(inventory, snapshot.Name, snapshot.Volume))];

    /// <summary>Whether the inventory asks for a volume.</summary>
    /// <param name="volume">The name of its PersistentVolume, if that is known.</param>
    public static bool IsRequested(VolumesInventory inventory, string name, string? volume) =>
        !inventory.Exclude.Contains(name)
        && (inventory.Select.Count == 0 || inventory.Select.Any(entry => Matches(entry, name, volume)));

    private static bool Matches(string entry, string claim, string? volume) =>
        entry
            .Split(',', StringSplitOptions.TrimEntries)
            .Select(term =>
                term.Split(':', 2) switch
                {
                    [VolumesFacts.Source, var name] => $"pvc/{name}",
                    [RestoreParts.Objects, var name] => name,
                    _ => term,
                }
            )
            .All(term =>
                (term.Split('/')[0].ToUpperInvariant(), term.Split('/')[1..]) switch
                {
                    ("PERSISTENTVOLUMECLAIM" or "PERSISTENTVOLUMECLAIMS" or "PVC", [var space, var name]) => claim
                        == $"{space}/{name}",
                    ("PERSISTENTVOLUME" or "PERSISTENTVOLUMES" or "PV", [var name]) => volume == name,
                    ("NAMESPACE" or "NAMESPACES" or "NS", [var space]) => ClaimName.Of(claim).Namespace == space,
                    _ => false,
                }
            );
}
