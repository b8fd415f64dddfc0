using Dr.Capture;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Recovery;

namespace Dr.Sources.Kubeadm.Capture;

/// <summary>The <c>kubeadm:</c> section of a cluster in dr.yaml.</summary>
/// <param name="ControlPlanes">Tried in this order.</param>
/// <param name="Recipients">Who may open the keys.</param>
public sealed record KubeadmOptions(IReadOnlyList<SshAccess> ControlPlanes, IReadOnlyList<Recipient> Recipients)
    : IConfiguredSource
{
    public Task<KubeadmReading> ReadAsync(
        TimeProvider clock,
        IRandomSource random,
        CancellationToken cancellationToken
    ) =>
        new KubeadmReader(clock, random)
        {
            Login = address => HostSet.Reach(ControlPlanes[0] with { HostKey = null }, clock, address),
        }.ReadAsync([.. ControlPlanes.Select(access => HostSet.Reach(access, clock))], cancellationToken);

    public string Name => RestoreParts.Kubeadm;

    SshAccess IConfiguredSource.NodeLogin => ControlPlanes[0] with { HostKey = null };

    public IReadOnlyList<Recipient> KeyRecipients => Recipients;

    public ISource CreateSource(SourceContext context) =>
        new KubeadmSource(this, context.Progress, context.Clock, context.Random);

    /// <summary>Reads a control plane as a backup does, and keeps nothing.</summary>
    public Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken) =>
        list.CheckAsync(
            Name,
            $"{context.Cluster}",
            async () =>
            {
                var reading = await ReadAsync(context.Clock, context.Random, cancellationToken);
                list.Find(reading.Findings);
                return reading.Describe();
            }
        );

    internal static KubeadmOptions Bind(YamlSection section, bool hasEtcd)
    {
        var ssh = SshSection.Read("", section.Section("ssh"), new SshAccess(""));
        var options = new KubeadmOptions(
            section.Values("controlPlanes", address => ssh with { Address = YamlValues.Text(address) }),
            section.Values("recipients", Recipient.Parse)
        );
        if (options.ControlPlanes.Count == 0)
        {
            section.Problem("controlPlanes", "must name at least one machine");
        }

        if (options.Recipients.Count == 0)
        {
            section.Problem("recipients", "must name at least one recipient of the keys");
        }

        if (!hasEtcd)
        {
            section.Problem(
                $"'{section.Name}' needs 'etcd' beside it: a cluster cannot be rebuilt without its snapshot"
            );
        }

        return options;
    }
}
