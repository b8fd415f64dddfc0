using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A worker on a lab machine: Docker and a kubelet, which run the cluster's pods.</summary>
internal sealed class LabWorker : IAsyncDisposable
{
    public const string Kubeconfig = "/etc/kubernetes/kubelet.conf";
    public const string Unit = "/etc/systemd/system/kubelet.service";

    /// <summary>An image that this machine has, because it is the base of deploy/container. The lab cannot reach a registry.</summary>
    public const string Image = "debian:trixie-slim";

    private const string Pause = "pause";
    private readonly Lab _lab;
    private readonly string _node;

    private LabWorker(Lab lab, string node) => (_lab, _node) = (lab, node);

    /// <summary>Starts the worker and waits until it has registered.</summary>
    /// <param name="node"><see cref="Lab.Servers"/> or <see cref="Lab.Spare"/>: no other machine has Docker.</param>
    public static async Task<LabWorker> StartAsync(
        Lab lab,
        ControlPlane plane,
        string node,
        CancellationToken cancellationToken
    )
    {
        var worker = await PrepareAsync(lab, node, cancellationToken);
        await worker.PutAsync(Kubeconfig, plane.KubeletConfig(node), cancellationToken);
        await worker.PutAsync(
            Unit,
            [
                "[Unit]",
                "After=docker.service",
                "[Service]",
                $"ExecStart=/usr/bin/kubelet {string.Join(' ', Flags(node))}",
                "Restart=on-failure",
                "[Install]",
                "WantedBy=multi-user.target",
            ],
            cancellationToken
        );
        await worker.ShellAsync("systemctl daemon-reload; systemctl enable -q --now kubelet", cancellationToken);
        await Waiting.UntilAsync(
            "the cluster has its worker",
            Waiting.WaitTimeout,
            async token => (await plane.KubectlAsync("node1", ["get", "node", node], token)).ExitCode == 0,
            cancellationToken
        );
        return worker;
    }

    /// <summary>Prepares a new machine with Docker, its images and the kubelet binary. Restoring the keys makes it a worker.</summary>
    public static async Task<LabWorker> PrepareAsync(Lab lab, string node, CancellationToken cancellationToken)
    {
        var worker = new LabWorker(lab, node);
        await lab.DoAsync("power-on", node, cancellationToken);
        await worker.LoadAsync(Image, cancellationToken);
        await worker.ShellAsync(
            $"""printf 'FROM {Image}\nCMD ["sleep", "infinity"]\n' | docker build -q -t {Pause} -""",
            cancellationToken
        );
        return worker;
    }

    /// <summary>Copies an image from this machine to the worker.</summary>
    public async Task LoadAsync(string image, CancellationToken cancellationToken)
    {
        const string Archive = "/var/tmp/image.tar";
        string[] save = ["save", "--output", _lab.Disk(_node) + Archive, image];
        (await StockTools.RunAsync("docker", save, cancellationToken: cancellationToken)).Succeeded();
        await ShellAsync($"systemctl start docker; docker load -q -i {Archive}; rm {Archive}", cancellationToken);
    }

    /// <summary>Simulates a replacement machine with Docker, its images and the kubelet binary.</summary>
    public Task BurnAsync(CancellationToken cancellationToken) =>
        ShellAsync(
            $"""
            systemctl disable -q --now kubelet || :
            systemctl start docker
            docker ps -aq | xargs -r docker rm -f >/dev/null
            systemctl stop -q docker docker.socket containerd
            findmnt -rn -o TARGET | grep ^/var/lib/kubelet/ | xargs -r umount
            rm -rf /etc/kubernetes /var/lib/kubelet {Unit}; systemctl daemon-reload
            """,
            cancellationToken
        );

    public async ValueTask DisposeAsync()
    {
        await BurnAsync(CancellationToken.None);
        if (_node == Lab.Spare)
        {
            await _lab.DoAsync("power-off", _node, CancellationToken.None);
        }
    }

    private static string[] Flags(string node) =>
        [
            $"--kubeconfig={Kubeconfig}",
            $"--node-ip={Lab.Address(node)}",
            // why: its kubeconfig identifies this node, even on a machine with another name
            $"--hostname-override={node}",
            $"--pod-infra-container-image={Pause}",
            "--healthz-bind-address=0.0.0.0",
            "--fail-swap-on=false",
            // why: the worker sees the host's disk, and by default evicts pods and removes images when that is 85 % full
            "--eviction-hard=memory.available<100Mi",
            "--image-gc-high-threshold=100",
            // why: the cgroups of pods would outlive the machine
            "--cgroups-per-qos=false",
            "--enforce-node-allocatable=",
        ];

    private async Task PutAsync(string path, IReadOnlyList<string> lines, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', lines) + '\n'));
        await _lab.Host(_node).PutAsync(path, content, cancellationToken);
    }

    private async Task ShellAsync(string script, CancellationToken cancellationToken)
    {
        var result = await _lab.Host(_node)
            .RunAsync(HostCommand.Shell($"set -e\n{script}") with { Timeout = Waiting.WaitTimeout }, cancellationToken);
        Assert.True(result.Succeeded, result.ToString());
    }
}
