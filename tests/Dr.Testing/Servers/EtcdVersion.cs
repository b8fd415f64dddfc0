namespace Dr.Testing.Servers;

/// <summary>A stock etcd that <c>eng/etcd.sh</c> fetches.</summary>
public sealed record EtcdVersion
{
    private EtcdVersion(string number) => Number = number;

    /// <summary>3.4.23: the v2 store, no bump of revisions, no etcdutl.</summary>
    public static EtcdVersion V34 { get; } = new("3.4.23");

    /// <summary>3.5.16: etcdutl with <c>--bump-revision</c> and <c>--mark-compacted</c>.</summary>
    public static EtcdVersion V35 { get; } = new("3.5.16");

    public string Number { get; }

    public string Folder => Path.GetDirectoryName(Binary("etcd"))!;

    public string Binary(string name)
    {
        if (this != V35)
        {
            Tier.RequireSlow($"etcd {Number}");
        }

        return TestCache.Require(Path.Combine("etcd", Number, name), $"eng/etcd.sh {Number}");
    }

    public override string ToString() => Number;
}
