using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;

namespace Dr.Sources.Volumes.Engines.Bbolt;

/// <summary>bbolt, whose file may have any name. It is only recognized.</summary>
internal sealed class BboltEngine : DatabaseEngine
{
    public override string Name => "bbolt";

    /// <summary>The magic number of its first meta page.</summary>
    public override FileSignature Signature { get; } = new(16, [0xED, 0xDA, 0x0C, 0xED], BlockSize: 512);

    public override bool IsFile => true;

    // The page's header has the id 0, and the flag of a meta page.
    private static ReadOnlySpan<byte> PageHeader => [0, 0, 0, 0, 0, 0, 0, 0, 4, 0];

    public override IEnumerable<FoundDatabase> Recognize(FileSamples files) =>
        files
            .All.Where(file => Signature.IsIn(file.Head) && file.Head.AsSpan().StartsWith(PageHeader))
            .Select(file => new FoundDatabase(this, file.Path));
}
