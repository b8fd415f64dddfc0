using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Sources.Volumes.Editing;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Differences;

/// <summary>
/// A snapshot that has only some entries of a volume. It exists only in the gateway, so restic restores exactly those entries, whatever
/// their number and their names, and nothing is written to the store.
/// </summary>
/// <param name="Id">Its root has the directory of the volume.</param>
/// <param name="Files">For <see cref="GatewayRights.Overlay"/>.</param>
internal sealed record PartialSnapshot(string Id, IReadOnlyDictionary<ResticFile, byte[]> Files)
{
    private const int TreesPerPack = 4096;

    /// <param name="paths">The directories above them are added.</param>
    public static async Task<PartialSnapshot> OfAsync(
        SnapshotTrees trees,
        TreeEntry root,
        IEnumerable<string> paths,
        CancellationToken cancellationToken
    )
    {
        var selected = WithParents(paths);
        var blobs = new List<byte[]>();
        var top = AddTree([await NodeOfAsync("", root)]);

        var cipher = trees.Reader.Cipher;
        var files = new Dictionary<ResticFile, byte[]>();
        var packs = new JsonArray();
        foreach (var chunk in blobs.DistinctBy(ResticDocuments.IdOf).Chunk(TreesPerPack))
        {
            var (content, entries) = ResticDocuments.Pack(cipher, ResticDocuments.TreeBlob, chunk);
            packs.Add(new JsonObject { ["id"] = AddFile(ResticFile.Data, content), ["blobs"] = entries });
        }

        AddFile(ResticFile.Index, cipher.Seal(JsonSerializer.SerializeToUtf8Bytes(new { packs })));
        var snapshot = new { time = DateTimeOffset.UnixEpoch, tree = top };
        return new(AddFile(ResticFile.Snapshots, cipher.Seal(JsonSerializer.SerializeToUtf8Bytes(snapshot))), files);

        // A directory that keeps all its entries keeps its stored tree.
        async Task<string> NodeOfAsync(string path, TreeEntry entry)
        {
            var all = await trees.ReadAsync(entry.Subtree, cancellationToken);
            var kept = new List<string>();
            foreach (var child in all.Where(child => selected.Contains(SnapshotTrees.Join(path, child.Name))))
            {
                kept.Add(await NodeOfAsync(SnapshotTrees.Join(path, child.Name), child));
            }

            if (kept.SequenceEqual(all.Select(child => child.Node.GetRawText())))
            {
                return entry.Node.GetRawText();
            }

            var node = JsonObject.Create(entry.Node)!;
            node["subtree"] = AddTree(kept);
            return node.ToJsonString();
        }

        string AddTree(List<string> nodes)
        {
            blobs.Add(Encoding.UTF8.GetBytes($$"""{"nodes":[{{string.Join(',', nodes)}}]}"""));
            return ResticDocuments.IdOf(blobs[^1]);
        }

        string AddFile(string type, byte[] content)
        {
            var id = ResticDocuments.IdOf(content);
            files[new(type, id)] = content;
            return id;
        }
    }

    private static HashSet<string> WithParents(IEnumerable<string> paths)
    {
        var all = new HashSet<string>();
        foreach (var path in paths)
        {
            var current = path;
            while (all.Add(current))
            {
                current = SnapshotTrees.ParentOf(current);
            }
        }

        return all;
    }
}
