using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;
using Dr.Manifests;
using Dr.Modules.Browsing;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Sources.Kubernetes.Browsing;

/// <summary>Exports a running cluster as a backup does, to compare it with a point. Stores nothing.</summary>
public sealed class LiveObjects(ObjectOptions options, ClusterName cluster, string scratch, TimeProvider clock)
{
    /// <param name="point">The point to compare with. Its leak policy applies, so that equal objects have equal digests.</param>
    /// <param name="prefix">Only the types that it selects are listed.</param>
    /// <exception cref="ClusterException">The cluster cannot be read.</exception>
    public async Task<IPartBrowser> ExportAsync(Manifest point, string prefix, CancellationToken cancellationToken)
    {
        var rules = options.ReadRules();
        var isReported = ObjectsFacts.Of(point)?.LeakPolicy == LeakPolicy.Report.Word();
        var exporter = new ObjectExporter(
            rules.Rules,
            isReported ? LeakPolicy.Report : LeakPolicy.Redact,
            new TreePaths(cluster)
        );
        using var client = await ApiClient.ConnectAsync(options.Connection, clock, cancellationToken);
        var plan = await TypePlan.DiscoverAsync(client, cancellationToken);
        var names = new ObjectNames(plan.Types);
        var wanted = names.TypesOf(prefix);
        var types = plan.Types.Where(type => wanted.Contains(type.Name) || ObjectExporter.ComesFirst(type)).ToList();
        var lists = new OrderedLists(new TypeReader(client, exporter, scratch), options.Capture.Lists);
        var gaps = plan.Down.Where(api => ExportGaps.OfApi(api).IsDegrading).ToList();
        var browser = new ObjectBrowser(
            names,
            gaps,
            (tar, stop) => WriteAsync(lists.ReadAsync(types, stop), tar, gaps, stop),
            scratch
        );
        try
        {
            await browser.OpenAsync(cancellationToken);
            return browser;
        }
        catch
        {
            browser.Dispose();
            throw;
        }
    }

    private async Task WriteAsync(
        IAsyncEnumerable<TypeExport> exports,
        Stream tar,
        List<string> gaps,
        CancellationToken cancellationToken
    )
    {
        await using var index = new ScratchStream(scratch);
        await using var status = new ScratchStream(scratch);
        await using var text = new ScratchStream(scratch);
        await using var writer = new ObjectArchiveWriter(tar, new TreePaths(cluster), index, status, text);
        await foreach (var export in exports.WithCancellation(cancellationToken))
        {
            using (export)
            {
                gaps.AddRange(export.Refusal is null ? [] : [export.Type.Name]);
                foreach (var content in export.Spool.InOrder())
                {
                    await writer.AddAsync(content, cancellationToken);
                }
            }
        }

        await writer.EndAsync(cancellationToken);
    }
}
