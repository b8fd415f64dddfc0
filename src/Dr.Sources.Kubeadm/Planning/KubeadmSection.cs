using System.Net;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;

namespace Dr.Sources.Kubeadm.Planning;

/// <summary>The <c>kubeadm:</c> section of an inventory. Unless etcd is external, every control plane gets one member.</summary>
internal static class KubeadmSection
{
    private const string Key = "kubeadm";

    public static KubeadmInventory? Read(YamlSection root, IReadOnlyList<HostEntry> hosts)
    {
        if (!root.Has(Key))
        {
            return null;
        }

        var section = root.SectionOrEmpty(Key);
        var standard = new KubeadmInventory();
        var replaces = section.SectionOrEmpty("replaces");
        foreach (var unknown in replaces.Keys.Except(hosts.Select(host => host.Name)))
        {
            replaces.Problem(unknown, "is not the name of a host in this inventory");
        }

        var isExternal = section.Optional("externalEtcd", YamlValues.Boolean, false);
        CheckHosts(root, hosts, isExternal);
        return new KubeadmInventory
        {
            ExternalEtcd = isExternal,
            RehearsalEgress = section.Values("rehearsalEgress", Network),
            Endpoint = section.Optional<string?>("endpoint", text => $"{ControlPlaneEndpoint.Parse(text)}", null),
            DataDirectory = section.Optional(
                "dataDirectory",
                text => YamlValues.AbsolutePath(text).TrimEnd('/'),
                standard.DataDirectory
            ),
            Replaces = replaces.Keys.ToDictionary(host => host, replaces.RequiredText),
            StaticPods = section.Values("staticPods", YamlValues.Text),
            ProbeImage = section.OptionalText("probeImage"),
            Etcdutl = section.OptionalPath("etcdutl"),
            ReadyTimeout = section.Optional("readyTimeout", YamlValues.Duration, standard.ReadyTimeout),
        };
    }

    /// <summary>kubeadm decides everything else about the members, so other keys of <c>etcd:</c> are reported as unknown.</summary>
    public static EtcdInventory ReadEtcd(
        YamlSection? section,
        KubeadmInventory kubeadm,
        IReadOnlyList<HostEntry> hosts
    ) =>
        new()
        {
            Members =
            [
                .. hosts
                    .Where(KubeadmSteps.IsControlPlane)
                    .Select(host =>
                        EtcdMemberEntry.On(host, Uri.UriSchemeHttps) with
                        {
                            DataDirectory = kubeadm.DataDirectory,
                            Replaces = kubeadm.Replaces.GetValueOrDefault(host.Name),
                        }
                    ),
            ],
            QuotaBytes = section?.Optional<long?>("quotaBytes", text => YamlValues.Bytes(text), null),
            OldEndpoints = section?.Has("oldEndpoints") == true ? section.Endpoints("oldEndpoints") : null,
        };

    // why compared: .NET also accepts short forms such as 10.0.1, which are typing errors here
    private static string Network(string text) =>
        text.Split('/')[0] is var address
        && IPAddress.TryParse(address, out var parsed)
        && (address.Contains(':') || $"{parsed}" == address)
        && (address == text || IPNetwork.TryParse(text, out _))
            ? text
            : throw new FormatException($"'{text}' is neither an IP address nor a network such as 10.0.5.0/24");

    private static void CheckHosts(YamlSection root, IReadOnlyList<HostEntry> hosts, bool hasExternalEtcd)
    {
        if (!hosts.Any(KubeadmSteps.IsControlPlane))
        {
            root.Problem("hosts", "has no control plane: give at least one host `roles: [master, etcd]`");
        }

        foreach (var host in hosts)
        {
            var isNode = host.Roles.Any(role => role is RoleNames.Master or RoleNames.Worker);
            var problem = true switch
            {
                _ when !hasExternalEtcd && KubeadmSteps.IsControlPlane(host) != host.Roles.Contains(RoleNames.Etcd) =>
                    "needs both roles, master and etcd, or neither",
                _ when isNode && host.Kind != HostEntry.OverSsh => "must be of kind ssh",
                _ when isNode && !IPAddress.TryParse(host.Address, out _) =>
                    "needs an IP address; put a host name under ssh.address",
                _ when isNode && host.Name.Any(char.IsUpper) =>
                    "needs a lower-case name, which becomes the name of its node",
                _ => null,
            };
            if (problem is not null)
            {
                root.Problem("hosts", $"has {host.Name}, which in a kubeadm cluster {problem}");
            }
        }
    }
}
