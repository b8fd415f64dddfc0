using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Installs the Debian package and configures it by hand, source by source, as the guides say.</summary>
internal sealed class ManualInstallation(KubeadmSite site, PackagedMachine machine)
{
    public const string Node = "10.78.0.11";
    public const string Own = "10.78.0.17";

    private GuideReader Reader => machine.Reader;

    public async Task FollowGuidesAsync()
    {
        await InstallAsync();

        await BackUpEtcdAsync();
        await BackUpKeysAsync();
        await BackUpObjectsAsync();
        await BackUpVolumesAsync();
        await BackUpDatabaseAsync();
    }

    // InstallTests runs all of that guide. The nightly jobs are off, because they would hold the locks of the guides' commands.
    private async Task InstallAsync()
    {
        await machine.PrepareAsync();
        await Reader.RunAsync(
            $"""
            apt-get install -y ./dr-linux-x64.deb
            mkdir -p .kube /media/safe /srv/disk /mnt/recovery-points; mount --bind /srv/disk /mnt/recovery-points
            cd /tmp; scp -r {Node}:/etc/kubernetes .; cd
            cp /tmp/kubernetes/admin.conf admin.conf; cp admin.conf .kube/config; pki=/tmp/kubernetes/pki
            cp $pki/etcd/ca.crt etcd-ca.pem; cp $pki/apiserver-etcd-client.crt etcd-client.pem; cp $pki/apiserver-etcd-client.key etcd-client.key
            """
        );
        Reader.Examples["10.77.0.11"] = Node;
        await Reader.Open("install-by-hand").RunUntilAsync("chown dr:");
        await Reader.RunAsync("chown dr: /mnt/recovery-points");
        await machine.ConfigureAsync("schedule: {proof: never, prune: never, check: never, drill: never}");
        await Reader.RunAsync("dr-service kit --from /etc/dr/keys/recovery.age --to /media/safe/rescue-kit.tar");
    }

    private async Task BackUpEtcdAsync()
    {
        await site.ReaderOn(1).Open("back-up-etcd").RunNextAsync();
        var guide = Reader.Open("back-up-etcd").SkipUntil("dr-service check");
        Reader.Examples["https://10.0.0.11:2379\n        - https://10.0.0.12:2379\n        - https://10.0.0.13"] =
            $"https://{Node}";
        await machine.ConfigureAsync(guide.Block("endpoints:"));
        await guide.RunNextAsync(exitCode: 3);
        Assert.Contains("keys.none", await guide.RunNextAsync(exitCode: 3), StringComparison.Ordinal);
        await guide.RunRestAsync();
        await Reader.RunAsync("systemctl enable --now dr-service");
    }

    private async Task BackUpKeysAsync()
    {
        var guide = Reader.Open("back-up-keys");
        await guide.RunUntilAsync("dr-service kit");
        await Reader.RunAsync(
            $"""
            ssh {Node} 'useradd -m -p "*" dr; echo "dr ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/dr; mkdir ~dr/.ssh; cat >~dr/.ssh/authorized_keys' </etc/dr/keys/ssh.key.pub
            install -d -o dr /var/lib/dr/.ssh; install -o dr .ssh/known_hosts /var/lib/dr/.ssh
            """
        );
        await machine.AddToUnitAsync("[Service]\nLoadCredential=ssh.key:/etc/dr/keys/ssh.key");
        Reader.Examples["age1…"] = await Reader.RunAsync("grep -o 'age1[0-9a-z]*' safe/keys-identity.age");
        Reader.Examples["ssh-ed25519 AAAA…"] = await site.LabAsync(
            "ssh",
            "1",
            "cut -d' ' -f1,2 /etc/ssh/ssh_host_ed25519_key.pub"
        );
        (Reader.Examples["10.0.0.11"], Reader.Examples["10.0.0.21"]) = (Node, Node);
        Reader.Examples["/etc/etcd/pki"] = "/etc/kubernetes/pki/etcd";
        Reader.Examples["encryption.yaml"] = "kubelet.conf";
        Reader.Examples["kube-*.service"] = "kubelet*";
        await machine.ConfigureAsync(guide.Block("bundles:"));
        await guide.RunUntilAsync("verify latest");

        Reader.Examples["verify latest"] = "verify latest --kit /media/safe/rescue-kit.tar";
        Reader.Examples[" --record"] = "";
        Assert.DoesNotContain("point.not-opened", await guide.RunNextAsync(), StringComparison.Ordinal);
    }

    private async Task BackUpObjectsAsync()
    {
        var guide = Reader.Open("back-up-objects");
        await guide.RunNextAsync();
        await machine.ConfigureAsync(guide.Block("objects:"));
        await guide.RunNextAsync();
        await Reader.WriteAsync("token.yaml", guide.Block("kind: Secret"));
        await Reader.RunAsync(
            "kubectl apply -f token.yaml; kubectl -n dr-system wait secret/dr-export --for=jsonpath={.data.token}"
        );
        await guide.RunNextAsync();
        await Reader.RunAsync(
            "sed -i '/client-key-data/d; s|client-certificate-data:.*|tokenFile: /etc/dr/keys/export.token|' /etc/dr/keys/export.kubeconfig"
        );
        await machine.AddToUnitAsync(guide.Block("LoadCredential"));
        await Reader.RunAsync("systemctl restart dr-service");
        await guide.RunRestAsync();
    }

    private async Task BackUpVolumesAsync()
    {
        var guide = Reader.Open("back-up-volumes");
        await machine.ConfigureAsync(guide.Block("types: all"));
        await machine.ConfigureAsync(guide.Block("volumes: auto"));
        await guide.RunRestAsync();
        await machine.AddToUnitAsync(guide.Block("LoadCredential"));
        await machine.ConfigureAsync(guide.Block("readerKubeconfig"));
        await Reader.RunAsync("systemctl restart dr-service; as-dr-service dr-service check");

        var adjusting = Reader.Open("back-up-application");
        await machine.ConfigureAsync(adjusting.Block("exclude:"));
        await adjusting.RunRestAsync();
    }

    private async Task BackUpDatabaseAsync()
    {
        var guide = Reader.Open("back-up-mysql");
        await machine.InstallMariaDbAsync();
        await Reader.RunAsync(
            $"""
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db1 -addext subjectAltName=IP:{Own} -keyout mysql.key -out mysql-ca.pem
            mariadb-install-db --datadir=/srv/mysql; mkdir -p /run/mysqld; echo secret >mysql.password
            systemd-run --unit=mariadb mariadbd --user=root --datadir=/srv/mysql --socket=/run/mysqld/mysqld.sock --bind-address={Own} \
              --skip-name-resolve --max-allowed-packet=32M --log-bin=binlog --binlog-format=ROW --server-id=1 --ssl-cert=$PWD/mysql-ca.pem --ssl-key=$PWD/mysql.key
            mariadb-admin --wait=30 ping; mariadb -e 'CREATE DATABASE cattle CHARACTER SET utf8mb3; CREATE DATABASE scratch'
            """
        );
        await machine.ReceiveAsync($"cat {Lab.Root}/eng/quickstart/cattle{{,-rows}}.sql", "mariadb cattle");
        (Reader.Examples["10.0.0.5"], Reader.Examples["db1.example.org"], Reader.Examples["PASSWORD"]) = (
            Own,
            Own,
            "secret"
        );
        await Reader.WriteAsync("account.sql", guide.Block("CREATE USER"));
        await Reader.RunAsync("mariadb <account.sql");
        await guide.RunNextAsync();
        await machine.ConfigureAsync(guide.Block("mysql:"));
        await machine.AddToUnitAsync(guide.Block("LoadCredential"));
        await guide.RunRestAsync();
    }
}
