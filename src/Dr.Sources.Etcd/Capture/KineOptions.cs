using Dr.Capture;
using Dr.Infrastructure.Yaml;
using Dr.Modules.Checks;
using Dr.Modules.Sources;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Runs;

namespace Dr.Sources.Etcd.Capture;

/// <summary>The <c>etcd:</c> section of a k3s cluster that keeps its keys in SQLite.</summary>
/// <param name="Path">The database on the server.</param>
public sealed record KineOptions(string Path, SshAccess Server) : IConfiguredSource
{
    public const string Key = "sqlite";

    public string Name => RestoreParts.Etcd;

    public IEnumerable<(string Name, SshAccess Ssh)> HostLogins => [(Server.Address, Server)];

    public ISource CreateSource(SourceContext context) => new KineSource(this, context);

    /// <summary>Copies and converts the database as a backup does, and keeps nothing.</summary>
    public Task CheckAsync(SourceContext context, CheckList list, CancellationToken cancellationToken) =>
        list.CheckAsync(
            Name,
            $"{context.Cluster}",
            async () =>
            {
                var source = new KineSource(this, context with { Progress = new Progress<RunEvent>() });
                list.Tokens.AddBootstrapKeys(await source.ListKeysAsync(ServerTokenCheck.Prefix, cancellationToken));
                return $"{Path} on {Server.Address} is intact";
            }
        );

    internal static KineOptions Bind(YamlSection section, bool isContinuous)
    {
        var server = SshSection.Read("", section.Section("ssh"), new SshAccess(""));
        if (server.Address.Length == 0)
        {
            section.Problem(Key, "needs the address of the k3s server as 'ssh.address'");
        }

        if (isContinuous)
        {
            section.Problem(
                Key,
                "has no log of changes to follow: remove 'continuous', and schedule backups more often"
            );
        }

        return new(section.Required(Key, YamlValues.AbsolutePath), server);
    }
}
