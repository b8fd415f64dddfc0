using Dr.Application.Configuration;
using Dr.Infrastructure.Yaml;
using Dr.Recovery;
using Dr.Setup.Discovery;
using static Dr.Application.Configuration.YamlQuoting;

namespace Dr.Setup.Continuation;

/// <summary>Changes in a dr.yaml where the stores and the cluster are.</summary>
internal sealed class ContinuedAddresses(YamlEditor yaml, SetupFolder folder)
{
    /// <param name="written">What the text means in the folder to which it goes.</param>
    /// <param name="found">The stores as this machine has reached them.</param>
    public void SetStores(DrConfiguration written, DrConfiguration found)
    {
        SetStore("store", written.Store, found.Store);
        foreach (var (index, copy) in written.Copies.Index())
        {
            SetStore($"copies.{index}", copy.Store, found.Copies[index].Store);
        }
    }

    /// <summary>Whether a login that the user has put in the place of a discovered one stays. After a rebuild it may not work.</summary>
    public bool KeepsOwnLogins { get; init; }

    /// <summary>Whether discovery has written the login of a cluster's export.</summary>
    public bool IsDiscovered(DrConfiguration configuration, ClusterOptions cluster) =>
        Names($"{PlaceOf(configuration, cluster)}.objects.kubeconfig", ConfigurationText.Kubeconfig);

    /// <summary>Whether a cluster gets the reader's account. A user's own <c>readerKubeconfig</c> stays, also if it is null.</summary>
    public bool NeedsReader(DrConfiguration configuration, ClusterOptions cluster)
    {
        var volumes = $"{PlaceOf(configuration, cluster)}.volumes";
        return yaml.Find($"{volumes}.types") == "all"
            && (
                !yaml.Has($"{volumes}.readerKubeconfig")
                || Names($"{volumes}.readerKubeconfig", ConfigurationText.ReaderKubeconfig)
            );
    }

    /// <summary>Changes only the sources that the cluster has.</summary>
    /// <param name="ssh">Null to keep the logins.</param>
    public void SetCluster(
        DrConfiguration configuration,
        ClusterOptions cluster,
        DiscoveredCluster found,
        ClusterLogins logins,
        SshAccess? ssh
    )
    {
        var place = PlaceOf(configuration, cluster);
        folder.WriteLogins(found, logins, NameOf);
        if (logins.Reader is not null)
        {
            yaml.Set($"{place}.volumes.readerKubeconfig", NameOf(ConfigurationText.ReaderKubeconfig));
        }
        if (found.Sqlite is { } sqlite)
        {
            Replace("etcd", "sqlite", Text(sqlite.Path));
            Replace("etcd", "ssh.address", Text(sqlite.Server));
        }
        else if (found.EtcdEndpoints.Count > 0)
        {
            Replace("etcd", "endpoints", List(found.EtcdEndpoints));
        }

        if (
            found.EtcdCredentials is not null
            && (!KeepsOwnLogins || Names($"{place}.etcd.tls.certificate", ConfigurationText.EtcdCertificate))
        )
        {
            Replace(
                "etcd",
                "tls",
                $"{{ca: {NameOf(ConfigurationText.EtcdAuthority)}, certificate: {NameOf(ConfigurationText.EtcdCertificate)}, key: {NameOf(ConfigurationText.EtcdKey)}}}"
            );
        }

        if (found.ControlPlanes.Count > 0)
        {
            Replace("kubeadm", "controlPlanes", List(found.ControlPlanes));
            Replace("distribution", "servers", List(found.ControlPlanes));
        }

        Replace("objects", "kubeconfig", NameOf(ConfigurationText.Kubeconfig));
        Replace("objects", "context", "null");
        if (!KeepsOwnLogins)
        {
            Replace("volumes", "kubeconfig", NameOf(ConfigurationText.Kubeconfig));
        }
        if (ssh is not null)
        {
            SetSsh(place, cluster, ssh.Through(NameOf(ConfigurationText.Kubeconfig), null));
        }

        // Another cluster may have the usual names.
        string NameOf(string file) =>
            configuration.Clusters.Count == 1 ? file : $"keys/{cluster.Name}-{Path.GetFileName(file)}";

        void Replace(string source, string key, string value)
        {
            if (yaml.Has($"{place}.{source}.{key}"))
            {
                yaml.Set($"{place}.{source}.{key}", value);
            }
        }
    }

    private void SetSsh(string place, ClusterOptions cluster, SshAccess ssh)
    {
        foreach (var login in cluster.Sources.Select(source => $"{place}.{source.Name}.ssh").Where(yaml.Has))
        {
            SetText($"{login}.user", ssh.User);
            SetText($"{login}.daemonSet", ssh.DaemonSet?.ToString());
            SetText($"{login}.kubeconfig", ssh.DaemonSet?.Kubeconfig);
            yaml.Set($"{login}.sudo", ssh.Sudo ? "true" : "false");
        }
    }

    private static string PlaceOf(DrConfiguration configuration, ClusterOptions cluster) =>
        $"clusters.{configuration.Clusters.ToList().IndexOf(cluster)}";

    private bool Names(string key, string file) =>
        yaml.Find(key)?.EndsWith(Path.GetFileName(file), StringComparison.Ordinal) == true;

    private void SetStore(string place, StoreOptions written, StoreOptions found)
    {
        var (section, keys) = found.Settings.ToKeys();
        if (section != written.Settings.ToKeys().Section)
        {
            yaml.Set(place, written.Bandwidth is { } limit ? $"{{bandwidth: {limit}}}" : "{}");
        }

        if (found.Settings.Locate(found.Prefix) != written.Settings.Locate(written.Prefix))
        {
            keys.ToList().ForEach(entry => SetText($"{place}.{section}.{entry.Key}", entry.Value));
            SetText($"{place}.prefix", found.Prefix.Length == 0 ? null : found.Prefix);
        }

        if (found.Settings.Ca != written.Settings.Ca)
        {
            SetText($"{place}.{section}.ca", found.Settings.Ca is null ? null : RescueKit.AuthorityEntry);
            if (found.Settings.Ca is { } authority)
            {
                folder.Write(RescueKit.AuthorityEntry, File.ReadAllText(authority), isPublic: true);
            }
        }
    }

    /// <param name="value">Null for the default.</param>
    private void SetText(string path, string? value)
    {
        if (value is not null || yaml.Has(path))
        {
            yaml.Set(path, value is null ? "null" : Text(value));
        }
    }
}
