using Dr.Manifests;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Services;
using Dr.Sources.Kubeadm.Model;
using static Dr.Application.Configuration.YamlQuoting;

namespace Dr.Setup.Inventories;

/// <summary>Writes the inventory for an etcd cluster that runs as systemd units, with the settings that its point recorded. Pure.</summary>
internal static class EtcdInventoryText
{
    public static GeneratedInventory Of(RecoveryPoint point, IReadOnlyList<NewMachine> machines, SshAccess ssh)
    {
        var section = Section(point, machines, null);
        string[] lines =
        [
            InventoryText.Header(point, "docs/reference/inventory.md", ssh),
            "hosts:",
            .. machines.Select(machine => InventoryText.Host(machine, RoleNames.Etcd)),
            section.Text,
        ];
        return section with { Text = string.Join('\n', lines) };
    }

    /// <summary>The section <c>etcd</c> alone.</summary>
    /// <param name="kubeadm">The cluster that uses this etcd, and supplies Dr's client certificate; null if there is none.</param>
    public static GeneratedInventory Section(
        RecoveryPoint point,
        IReadOnlyList<NewMachine> machines,
        KubeadmCluster? kubeadm
    )
    {
        var source = EtcdSourceFacts.Of(point.Manifest);
        var captured = source
            .Members.Where(member => member.ClientUrls.Count > 0 && member.PeerUrls.Count > 0)
            .ToList();
        machines = InventoryText.Match(
            [.. captured.Select(member => (member.Name, member.ClientUrls[0].IdnHost, false))],
            machines
        );
        var model = captured.MaxBy(member => (member.Service?.IsComplete, member.Service is not null))!;
        var members = machines
            .Select(machine => new Member(machine, captured.Find(old => old.Name == machine.Replaces), model))
            .ToList();
        string[] lines =
        [
            "etcd:",
            .. Shared(source, model.Service, members[0], kubeadm is null).Select(line => $"  {line}"),
            "  members:",
            .. members.SelectMany(member => member.Lines(members[0])).Select(line => $"    {line}"),
            "",
        ];
        var endpoints = string.Join(',', members.Select(member => member.ClientUrl));
        return new GeneratedInventory(
            string.Join('\n', lines),
            machines,
            endpoints,
            [.. Notes(point, source, members, kubeadm)]
        );
    }

    private static IEnumerable<string> Shared(
        EtcdSourceFacts source,
        MemberService? service,
        Member first,
        bool needsClient
    )
    {
        var flags =
            service
                ?.Settings.Where(flag => EtcdFlags.IsPortable(flag.Key))
                .Select(flag => Argument(service, flag))
                .ToList()
            ?? [];
        var isSecure = first.ClientUrl.StartsWith("https", StringComparison.Ordinal);
        string?[] lines =
        [
            service?.Unit is { } unit ? $"unit: {Text(unit)}" : null,
            service?.User is { } user ? $"runAs: {Text(user)}" : null,
            isSecure ? $"tls: {first.Files("")}" : null,
            first.PeerFiles is { } peer ? $"peerTls: {peer}" : null,
            isSecure && source.ClientCertAuth is { } requires
                ? $"clientCertAuth: {(requires ? "true" : "false")}"
                : null,
            isSecure && needsClient ? "# Files on this machine, with which Dr verifies the cluster." : null,
            isSecure && needsClient
                ? $"clientTls: {{ca: etcd-ca.pem{(source.ClientCertAuth == false ? "" : ", certificate: etcd-client.pem, key: etcd-client.key")}}}"
                : null,
            source.AuthEnabled == true ? "user: root" : null,
            source.AuthEnabled == true ? "passwordFile: etcd-password" : null,
            flags.Count > 0 ? "extraArguments:" : null,
            .. flags.Select(flag => $"  - {Text(flag)}"),
        ];
        return lines.OfType<string>();
    }

    private static string Argument(MemberService service, KeyValuePair<string, string> flag) =>
        flag.Key == EtcdFlags.MetricsUrls
            ? $"--{flag.Key}="
                + string.Join(
                    ',',
                    service
                        .Urls(flag.Key)
                        .Select(url =>
                            $"{url.Scheme}://{(url.IsLoopback || Listeners.IsWildcard(url) ? url.Host : KeysInventory.OwnAddress)}:{url.Port}"
                        )
                )
            : EtcdFlags.Argument(flag);

    private static IEnumerable<string> Notes(
        RecoveryPoint point,
        EtcdSourceFacts source,
        List<Member> members,
        KubeadmCluster? kubeadm
    )
    {
        if (members[0].Service is not { IsComplete: true })
        {
            yield return "The point does not record the members' account, environment or configuration file. Check the paths, and add `runAs` and `extraArguments`.";
        }

        if (members[0].ClientUrl.StartsWith("https", StringComparison.Ordinal) && kubeadm?.HasEtcdAuthorityKey != true)
        {
            yield return "Put etcd's certificates on its hosts, valid for their addresses"
                + (kubeadm is null ? ", and the files of `clientTls` beside the inventory." : ".");
        }

        if (source.AuthEnabled == true)
        {
            yield return "Put the password of etcd's root user into the file etcd-password beside the inventory.";
        }

        if (members.Count != source.Members.Count)
        {
            yield return $"The captured cluster had {source.Members.Count} members, and this inventory has {members.Count}.";
        }

        if (
            kubeadm is null
            && point.Sources.Where(part => part is not (RestoreParts.Etcd or RestoreParts.Objects)).ToList()
                is [_, ..] others
        )
        {
            yield return $"The point also holds {string.Join(" and ", others)}. To restore a part, add its section to the inventory.";
        }
    }

    /// <param name="Old">The captured member whose place it takes; null for an additional one.</param>
    /// <param name="Model">The captured member of which most is known.</param>
    private sealed record Member(NewMachine Machine, RecordedMember? Old, RecordedMember Model)
    {
        public MemberService? Service => Source.Service;

        public string ClientUrl => Url((Old ?? Model).ClientUrls);

        public string? PeerFiles =>
            Url((Old ?? Model).PeerUrls).StartsWith("https", StringComparison.Ordinal)
            && Service?.IsOn("peer-auto-tls") != true
                ? Files("peer-")
                : null;

        private string Name => Old?.Name ?? Machine.Name;

        private RecordedMember Source => Old?.Service?.IsComplete == Model.Service?.IsComplete ? Old ?? Model : Model;

        public IEnumerable<string> Lines(Member first) =>
            new[]
            {
                $"- name: {Text(Name)}",
                $"  host: {Text(Machine.Name)}",
                $"  clientUrl: {Text(ClientUrl)}",
                $"  peerUrl: {Text(Url((Old ?? Model).PeerUrls))}",
                $"  dataDirectory: {Text(PathOf("data-dir") ?? "/var/lib/etcd")}",
                PathOf("wal-dir") is { } wal ? $"  walDirectory: {Text(wal)}" : null,
                Files("") != first.Files("") ? $"  tls: {Files("")}" : null,
                PeerFiles is not null && (PeerFiles != first.PeerFiles || Files("") != first.Files(""))
                    ? $"  peerTls: {PeerFiles}"
                    : null,
            }.OfType<string>();

        public string Files(string prefix) =>
            $"{{ca: {Text(PathOf($"{prefix}trusted-ca-file") ?? PathOf("peer-trusted-ca-file") ?? PathOf($"{prefix}cert-file") ?? "/etc/etcd/ca.pem")}, "
            + $"certificate: {Text(PathOf($"{prefix}cert-file") ?? "/etc/etcd/member.pem")}, "
            + $"key: {Text(PathOf($"{prefix}key-file") ?? "/etc/etcd/member.key")}}}";

        // The path of another member may contain that member's name.
        private string? PathOf(string flag) =>
            Service?.Get(flag) is ['/', ..] path ? path.Replace(Source.Name, Name, StringComparison.Ordinal) : null;

        private string Url(IReadOnlyList<Uri> captured) =>
            Listeners.Text(new UriBuilder(captured.MinBy(url => url.IsLoopback)!) { Host = Machine.Address }.Uri);
    }
}
