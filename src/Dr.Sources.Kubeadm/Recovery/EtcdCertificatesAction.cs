using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Gives a member of an external etcd the certificates that its machine lacks, signed by the captured authority.</summary>
internal sealed class EtcdCertificatesAction(KubeadmSession session) : IStepAction
{
    // The content arrives on standard input. The file gets its name last, so an interrupted write counts as missing.
    private const string Script = """
        set -e; (umask 022; mkdir -p "$(dirname "$1")")
        (umask 077; cat >"$1.dr-new"); chmod "$2" "$1.dr-new"
        [ -z "$3" ] || chown "$3" "$1.dr-new"
        sync "$1.dr-new"; mv -fT --backup=numbered "$1.dr-new" "$1"
        """;

    // No tool renews these certificates. The authority's own lifetime shortens this one.
    private static readonly TimeSpan s_lifetime = TimeSpan.FromDays(10 * 365);

    public string Name => KubeadmSteps.EtcdCertificates;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var etcd = session.Inventory.RequiredEtcd;
        var entry = session.Inventory.Host(context.Step.Host!);
        var member = etcd.MemberOn(entry.Name);
        var host = session.Hosts[entry.Name];
        var written = new List<string>();
        var files = new HostFiles(host);
        var captured = session.Material.Files;
        var authorityKey = session.Material.Nodes.EtcdAuthorityKey!;
        var user = etcd.RunAs ?? member.Installed?.User ?? "";
        var issued = new ClientCertificates(session.Clock, session.Random)
        {
            ServerNames =
            [
                .. new[]
                {
                    member.ClientUrl.IdnHost,
                    member.PeerUrl.IdnHost,
                    entry.Address,
                    entry.Name,
                    "localhost",
                    "127.0.0.1",
                }.Distinct(),
            ],
        }.Issue(captured.File(captured.NamedBy("etcd-cafile")!), authorityKey, $"CN={entry.Name}", s_lifetime);
        foreach (var tls in new[] { etcd.TlsOf(member), etcd.PeerTlsOf(member) }.OfType<TlsFiles>())
        {
            if (await files.FindAsync(tls.Ca, cancellationToken) is null)
            {
                await WriteAsync(tls.Ca, "644", user, issued.Authority);
            }

            if (await files.FindAsync(tls.Certificate, cancellationToken) is null)
            {
                await WriteAsync(tls.Key, "600", user, issued.Key);
                await WriteAsync(tls.Certificate, "644", user, issued.Certificate);
            }
        }

        // Without the key on some machine, later points could not issue certificates.
        if (member == etcd.Members[0] && await files.FindAsync(authorityKey.Path, cancellationToken) is null)
        {
            await WriteAsync(authorityKey.Path, "600", "", KeyReading.Text(authorityKey));
        }

        return StepOutcome.Of(written.Count == 0 ? "it keeps its certificates" : $"wrote {string.Join(", ", written)}");

        Task WriteAsync(string path, string mode, string owner, string content)
        {
            written.Add(path);
            var command = HostCommand.Syncing(Script, path, mode, owner) with { Input = content };
            return host.RequireAsync($"write {path}", command, cancellationToken);
        }
    }
}
