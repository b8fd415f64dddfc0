using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Recovery.Running;

namespace Dr.LiveCluster.Nodes;

/// <summary>Writes files to their captured paths on the host of a step.</summary>
public sealed class FilePlacement(HostSet hosts, StepContext context)
{
    private static readonly string s_script = EmbeddedScript.Read(typeof(FilePlacement), "place-files.sh");

    /// <summary>Writes over existing files.</summary>
    public Task ReplaceAsync(IEnumerable<BundleFile> files, CancellationToken cancellationToken) =>
        PlaceAsync([.. files], "replace", cancellationToken);

    /// <summary>Writes the files that the host lacks.</summary>
    /// <returns>A notice for each file that it has with other content.</returns>
    public async Task<IReadOnlyList<Finding>> AddAsync(
        IEnumerable<BundleFile> files,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await PlaceAsync([.. files], "keep", cancellationToken))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(path => new Finding(
                    Severity.Notice,
                    Codes.Kubeadm.FileKept,
                    context.Step.Host!,
                    $"{path} on {context.Step.Host} differs from the captured file, and was left as it is",
                    $"`dr-restore ls POINT {context.Step.Part}` lists the captured files"
                )),
        ];

    private async Task<string> PlaceAsync(
        IReadOnlyList<BundleFile> files,
        string mode,
        CancellationToken cancellationToken
    )
    {
        if (files.Count == 0)
        {
            return "";
        }

        var entry = context.Plan.Inventory.Host(context.Step.Host!);
        var command = HostCommand.Syncing(s_script, $"{entry.Directory}/.dr", $"{context.Plan.Run}", mode) with
        {
            Input = Convert.ToBase64String(BundleArchive.Write(files)),
        };
        return await hosts[entry.Name].RequireAsync("write the captured files", command, cancellationToken);
    }
}
