namespace Dr.Sources.Volumes.Format;

/// <summary>The programs of a database's container. The files of its volume can be restored without them.</summary>
/// <param name="Snapshot">restic's id, in the repository of the volume. Its root is that of the container.</param>
/// <param name="Server">The path of the server's program in the container.</param>
/// <param name="Cpu"><c>X64</c> or <c>Arm64</c>.</param>
/// <param name="Digest">Of the names, sizes and times of the files. Containers with the same one share a snapshot.</param>
public sealed record StoredPrograms(string Snapshot, string Server, string Cpu, string Digest, long Bytes);
