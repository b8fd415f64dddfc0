using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery.Running;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Installs the stock tool that restores the snapshot, and checks it before anything is stopped.</summary>
internal sealed class ToolsAction(KubeadmSession session, string etcdVersion) : IStepAction
{
    private const string HelpScript = """ETCDCTL_API=3 "$1" snapshot restore --help""";

    private static readonly string s_extractScript = EmbeddedScript.Read(typeof(ToolsAction), "extract-etcdutl.sh");

    public string Name => KubeadmSteps.Tools;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = session.Inventory.Host(context.Step.Host!);
        var host = session.Hosts[entry.Name];
        var target = KubeadmSteps.RestorerOn(entry);
        var origin =
            session.Settings.Etcdutl
            ?? session.Configuration.NodeOf(entry).ControlPlane.Component(StaticPod.Etcd).Image;
        if (session.Settings.Etcdutl is null)
        {
            await host.RunKubeadmAsync(
                $"copy etcdutl out of {origin}",
                KubeadmShell.Script(KubeadmSession.FolderOn(entry), s_extractScript, target, origin),
                cancellationToken
            );
        }
        else
        {
            await using var file = File.OpenRead(origin);
            await host.PutAsync(target, file, cancellationToken);
        }

        await new HostFiles(host).MakeExecutableAsync([target], cancellationToken);
        var help = await host.RunAsync(HostCommand.Shell(HelpScript, target), cancellationToken);
        var needed = EtcdToolFacts.InImage(etcdVersion, target).CanBump ? "--bump-revision" : "--data-dir";
        return help.Succeeded && (help.Output + help.Error).Contains(needed, StringComparison.Ordinal)
            ? StepOutcome.Of($"from {origin}")
            : throw new HostException(
                $"cannot use the tool from {origin} on {host.Name}: {(help.Succeeded ? $"it has no `snapshot restore {needed}`" : help.LastLine)}",
                $"give this run up, and start a new one with etcdutl {etcdVersion} under kubeadm.etcdutl in the inventory"
            );
    }
}
