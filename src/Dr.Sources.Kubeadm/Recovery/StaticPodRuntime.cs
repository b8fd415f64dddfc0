using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubeadm.Model;
using Dr.Sources.Kubeadm.Planning;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Lets the etcd part run its members as kubeadm's static pods.</summary>
internal sealed class StaticPodRuntime : IMemberRuntime
{
    public string StartAgain =>
        $"move the manifests in DIRECTORY/.dr/{StaticPodMember.StoppedManifests} back to {StaticPod.Folder}, and `systemctl restart kubelet`";

    public IHostServices On(IHost host) => new StaticPodMember(host);

    public string RestorerOn(HostEntry host) => KubeadmSteps.RestorerOn(host);
}
