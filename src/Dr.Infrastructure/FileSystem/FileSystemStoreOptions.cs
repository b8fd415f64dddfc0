using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Stores;
using Dr.Stores;

namespace Dr.Infrastructure.FileSystem;

/// <summary>The location of a file store.</summary>
public sealed class FileSystemStoreOptions : IStoreSettings
{
    /// <summary>Absolute path of the folder that holds the objects. It must exist: it is never created.</summary>
    /// <remarks>Creating it would fill the system disk whenever the backup disk is not mounted.</remarks>
    public required string Root { get; init; }

    /// <summary>The root or one of its parents, which must be a mount point; null (the default) if the root is on a local disk.</summary>
    public string? MountPoint { get; init; }

    public bool IsLocal => true;

    public bool IsOnAnotherMachine() => NetworkMounts.Contain(Root, File.ReadLines(FileSystemRoot.MountTable));

    public string? Locate(string prefix) =>
        Root is [_, ..] ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(Path.Join(Root, prefix))) : null;

    public string Describe(string prefix) => Root;

    public IObjectStore Open(ProgramEnvironment environment, StoreLimits? limits) =>
        new FileSystemObjectStore(this, environment.Clock, environment.Random) { Limits = limits };

    public (IStoreSettings, string) MovedFrom(IStoreSettings old, string oldPrefix, string prefix) =>
        (this, Directory.Exists(Path.Combine(Root, oldPrefix)) ? oldPrefix : "");

    public (string, IReadOnlyList<(string, string?)>) ToKeys() =>
        ("file", [("directory", Root), ("mountPoint", MountPoint)]);
}
