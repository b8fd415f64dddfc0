using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Sources.Etcd.Planning;

/// <summary>Whether members serve etcd's old v2 store, where flannel kept its networks before 0.18. Pure.</summary>
/// <remarks>Snapshots do not include that store, so a restored member starts with an empty one, in both 3.4 and 3.5.</remarks>
public static class V2Rule
{
    /// <summary>Off by default.</summary>
    public const string Flag = "--enable-v2";

    // 3.6 removed both the flag and the store.
    private static readonly Version s_without = new(3, 6);

    /// <returns>Null if the source had no v2 keys.</returns>
    public static (bool Serves, Decision Decision)? Decide(
        EtcdSourceFacts source,
        EtcdInventory inventory,
        IEnumerable<EtcdToolFacts> tools
    )
    {
        if (!source.HasV2Keys)
        {
            return null;
        }

        var newer = tools.FirstOrDefault(tool =>
            Version.TryParse(tool.Version, out var version) && version >= s_without
        );
        var why =
            newer is not null ? $"etcd {newer.Version} has no v2 store; 3.5 is the last version with one"
            : inventory.ExtraArguments.Contains($"{Flag}=false") ? "the inventory's extraArguments disable it"
            : null;
        return why is null
            ? (
                true,
                new Decision("v2 store", "served", "the cluster kept keys there, as flannel does; snapshots omit them")
            )
            : (false, new Decision("v2 store", "NOT served, its keys are NOT restored", why));
    }
}
