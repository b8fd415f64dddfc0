using Dr.Capture;
using Dr.Distributions.Model;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.NodeAccess;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Pipelines.Age;
using Dr.Recovery;
using Dr.Sources.Etcd.Capture;

namespace Dr.Distributions.Capture;

/// <summary>The <c>distribution:</c> section of a cluster in dr.yaml.</summary>
/// <param name="Servers">Tried in this order.</param>
/// <param name="Recipients">Who may open the token and the files of the nodes.</param>
public sealed record DistributionOptions(
    Distribution Distribution,
    IReadOnlyList<SshAccess> Servers,
    IReadOnlyList<Recipient> Recipients
) : IConfiguredSource
{
    public string Name => RestoreParts.Distribution;

    public SshAccess NodeLogin => Servers[0] with { HostKey = null };

    public IReadOnlyList<Recipient> KeyRecipients => Recipients;

    public ISource CreateSource(SourceContext context) => new DistributionSource(this, context);

    /// <summary>Reads the nodes as a backup does, and keeps nothing.</summary>
    public Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken) =>
        list.CheckAsync(
            Name,
            $"{context.Cluster}",
            async () =>
            {
                var reading = await ReadAsync(context, cancellationToken);
                list.Find(reading.Findings);
                list.Tokens.AddKeyMaterial(reading.Material.Keys.Files, new KeyFacts { Bundles = [] });
                return reading.Describe();
            }
        );

    internal async Task<DistributionReading> ReadAsync(SourceContext context, CancellationToken cancellationToken)
    {
        var reader = new DistributionReader(
            Distribution,
            address => HostSet.Reach(NodeLogin, context.Clock, address),
            context.Clock
        );
        var reading = await reader.ReadAsync(
            [.. Servers.Select(server => HostSet.Reach(server, context.Clock))],
            cancellationToken
        );
        var configured = context.Configured.FirstOrDefault(source => source.Name == RestoreParts.Etcd);
        var wrong = DistributionProof.FindOtherDatastore(
            reading.Material.Cluster,
            configured is null ? null : configured is KineOptions
        );
        return reading with { Findings = [.. reading.Findings, .. wrong is null ? [] : new[] { wrong }] };
    }

    internal static DistributionOptions Bind(YamlSection section)
    {
        var ssh = SshSection.Read("", section.Section("ssh"), new SshAccess(""));
        var options = new DistributionOptions(
            section.Required("name", Distribution.Parse),
            section.Values("servers", address => ssh with { Address = YamlValues.Text(address) }),
            section.Values("recipients", Recipient.Parse)
        );
        if (options.Servers.Count == 0)
        {
            section.Problem("servers", "must name at least one machine");
        }

        if (options.Recipients.Count == 0)
        {
            section.Problem("recipients", "must name at least one recipient of the token");
        }

        return options;
    }
}
