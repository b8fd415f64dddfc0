namespace Dr.Sources.Volumes.Recovery;

/// <summary>The input of a script that restores files. See <c>restore-files.sh</c>.</summary>
internal sealed record StageRequest
{
    /// <summary>The bytes that must stay free. Below that, restic is stopped.</summary>
    public long Floor { get; init; }

    /// <summary>Each as <c>KIND/PATH</c>, with one character for each byte. The kind is <c>copy</c>, <c>remove</c>, or a size to cut the file to.</summary>
    public IReadOnlyList<string> Paths { get; init; } = [];
}
