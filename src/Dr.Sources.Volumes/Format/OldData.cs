namespace Dr.Sources.Volumes.Format;

/// <summary>A directory in which a restore has kept the files that it replaced, or has left staged ones. No backup has them.</summary>
/// <param name="Suffix">
/// What follows the path of the volume: <c>.before-RUN</c>, <c>/.dr-before-RUN</c>, <c>/.dr-restore-RUN</c> or <c>/../.dr-restore-RUN-NAME</c>.
/// </param>
/// <param name="Bytes">0 if it could not be measured.</param>
public sealed record OldData(string Suffix, long Bytes);
