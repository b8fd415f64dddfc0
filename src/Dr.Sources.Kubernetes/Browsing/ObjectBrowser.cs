using System.Text;
using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi.Yaml;
using Dr.Modules.Browsing;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Browsing;

/// <summary>The objects in an archive.</summary>
/// <param name="gaps">Types, and APIs as <c>group/version</c>, that could not be listed.</param>
/// <param name="write">Writes the archive.</param>
internal sealed class ObjectBrowser(
    ObjectNames names,
    IReadOnlyList<string> gaps,
    Func<Stream, CancellationToken, Task> write,
    string scratch
) : IPartBrowser
{
    private AnonymousFile? _tar;

    public IReadOnlyList<string> Gaps => gaps;

    public static ObjectBrowser Of(RestoreSource.FromPoint source, string scratch) =>
        new(
            new ObjectNames([.. ObjectsFacts.Of(source.Point.Manifest)!.Types.Select(type => type.ToResource())]),
            RecordedObjects.GapsOf(source),
            (tar, stop) => source.CopyAsync(ObjectsFacts.Archive, tar, stop),
            scratch
        );

    public bool IsInGap(PointItem item)
    {
        var type = item.Key.Split('/')[0];
        var group = type.Split('.', 2).ElementAtOrDefault(1);
        return gaps.Any(gap => gap == type || gap.StartsWith($"{group}/", StringComparison.Ordinal));
    }

    public async Task<List<PointItem>> ListAsync(string prefix, bool withSizes, CancellationToken cancellationToken) =>
        [
            .. from one in (await OpenAsync(cancellationToken)).ReadStored(names.Below(prefix))
            let fingerprint = PointItem.FingerprintOf(Encoding.ASCII.GetBytes($"{one.Entry.Sha256}"))
            select new PointItem(names.Of(one.Entry), one.Size, fingerprint) { Key = ObjectNames.KeyOf(one.Entry) },
        ];

    public async Task<WrittenItem?> WriteAsync(string name, Stream output, CancellationToken cancellationToken)
    {
        if ((await OpenAsync(cancellationToken)).ReadStored(names.Exactly(name)).FirstOrDefault() is not { } found)
        {
            return null;
        }

        var yaml = ObjectYaml.ToUtf8(found.Parse());
        await output.WriteAsync(yaml, cancellationToken);
        return new WrittenItem(
            IsSecret: false,
            LeakScanner.Marks.Any(mark => yaml.AsSpan().IndexOf(mark) >= 0)
                ? "values that looked like secrets were redacted at capture: replace them before you apply the object"
                : null
        );
    }

    public async Task<IReadOnlyDictionary<string, string>> ReadTextsAsync(
        IReadOnlySet<string> keys,
        CancellationToken cancellationToken
    ) =>
        (await OpenAsync(cancellationToken))
            .ReadStored(entry => keys.Contains(ObjectNames.KeyOf(entry)))
            .ToDictionary(
                item => ObjectNames.KeyOf(item.Entry),
                item => Encoding.UTF8.GetString(ObjectYaml.ToUtf8(item.Parse()))
            );

    public void Dispose() => _tar?.Dispose();

    internal async Task<ObjectArchive> OpenAsync(CancellationToken cancellationToken)
    {
        if (_tar is null)
        {
            _tar = AnonymousFile.Create(scratch, $"objects-{Environment.ProcessId}");
            await write(_tar.Content, cancellationToken);
            await _tar.Content.FlushAsync(cancellationToken);
        }

        return new ObjectArchive(_tar.Path);
    }
}
