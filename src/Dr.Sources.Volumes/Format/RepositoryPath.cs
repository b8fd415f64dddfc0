namespace Dr.Sources.Volumes.Format;

/// <summary>Where a restic repository is, relative to the cluster's folder in a store. Pure.</summary>
internal static class RepositoryPath
{
    /// <summary>The repository in which earlier releases keep all volumes. The namespaces that it holds continue to use it.</summary>
    public const string OfCluster = "volumes";

    // The second "volumes" lets the released bucket policies, such as */volumes/data/*, apply.
    public static string Of(string name) => $"volumes/namespaces/{name}/volumes";

    /// <summary>One segment of a key or a path that identifies it.</summary>
    public static string NameOf(string path) => path.Split('/') is [_, _, var name, _] ? name : "_cluster";

    /// <summary>The repository below which a key is.</summary>
    /// <param name="key">Relative to the cluster's folder.</param>
    public static string Containing(string key) =>
        key.Split('/', 5) is [_, "namespaces", var name, "volumes", _] ? Of(name) : OfCluster;

    /// <summary>Its namespace, also if it has replaced a lost repository and so has a suffix.</summary>
    public static string OwnerOf(string path) => NameOf(path).Split('.')[0];
}
