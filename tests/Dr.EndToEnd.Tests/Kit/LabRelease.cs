using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>The Helm release <c>shop</c> of <c>deploy/lab/kubeadm/chart</c>, with PostgreSQL on a volume of the tests' CSI driver.</summary>
internal sealed class LabRelease(KubeadmSite site)
{
    private const string Accounts = "100000";
    private static readonly string s_chart = Path.Combine(Path.GetDirectoryName(Lab.KubeadmScript)!, "chart");

    /// <summary>Installs it on the cluster of machine 1, and fills its database. The driver must run.</summary>
    public async Task InstallAsync()
    {
        await site.LabAsync("load-image", "postgres", "1");
        await CreateStorageClassAsync();
        await site.HelmAsync("install", "shop", s_chart, "-n", "shop", "--create-namespace", "--wait");
        await InPodAsync("pgbench -i -q");
    }

    public Task CreateStorageClassAsync() =>
        site.LabAsync(
            "ssh",
            "1",
            """
            kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f - <<END
            {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: replicated}, provisioner: csi.lab.invalid, volumeBindingMode: WaitForFirstConsumer}
            END
            """
        );

    /// <summary>Upgrades the release, and asks the restarted database for the new setting and its rows.</summary>
    public async Task AssertUpgradesAsync(int connections)
    {
        await site.HelmAsync(
            "upgrade",
            "shop",
            s_chart,
            "-n",
            "shop",
            "--set",
            $"maxConnections={connections}",
            "--wait"
        );
        Assert.Equal($"{connections}", await InPodAsync("psql -XAtc 'SHOW max_connections'"));
        await AssertHasRowsAsync();
    }

    public async Task AssertHasRowsAsync(string space = "shop") =>
        Assert.Equal(
            Accounts,
            await InPodAsync(
                "pg_amcheck --install-missing --heapallindexed && psql -XAtc 'SELECT count(*) FROM pgbench_accounts'",
                space
            )
        );

    public Task<string> InPodAsync(string script, string space = "shop") =>
        site.EventuallyAsync("kubectl", "-n", space, "exec", "db-0", "-c", "postgres", "--", "sh", "-c", script);
}
