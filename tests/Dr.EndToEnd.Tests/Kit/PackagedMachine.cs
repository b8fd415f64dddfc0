using System.Text.Json.Nodes;
using Dr.EndToEnd.Tests.Kit.Runbooks;
using Dr.EndToEnd.Tests.Packaging;
using Dr.Infrastructure.Yaml;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A machine of the kubeadm lab outside the cluster, with Dr's Debian package in root's home and SSH access to the others.</summary>
internal sealed class PackagedMachine(KubeadmSite site, int number)
{
    private const string Configuration = "/etc/dr/dr.yaml";
    private static readonly string[] s_topLevel = ["clusters", "alerts", "service", "schedule"];

    public int Number => number;

    public GuideReader Reader { get; } = site.ReaderOn(number);

    /// <summary>Boots it. Call it again after other machines have joined the lab, for their host keys.</summary>
    public async Task PrepareAsync()
    {
        await BuiltRelease.BuildAsync(TestContext.Current.CancellationToken);
        await site.LabAsync("up", $"{number}");
        var keys = site.Environment["XDG_RUNTIME_DIR"];
        await ReceiveAsync($"cat {BuiltRelease.Deb}", "cat >dr-linux-x64.deb");
        await ReceiveAsync($"cat {keys}/id", "umask 077; cat >.ssh/id_ed25519");
        await ReceiveAsync($"cat {keys}/known_hosts", "cat >.ssh/known_hosts");
    }

    /// <summary>Pipes the output of a command on this machine into a command on the lab's.</summary>
    public Task ReceiveAsync(string here, string there) =>
        site.LabAsync(
            "exec",
            "bash",
            "-o",
            "pipefail",
            "-c",
            $"{here} | ssh {KubeadmSite.Addresses(number)} '{there}'"
        );

    public async Task InstallMariaDbAsync()
    {
        await ReceiveAsync(
            $"tar -cC {Path.GetDirectoryName(StockTools.MariaDb("mariadbd"))}/.. .",
            "mkdir /opt/mariadb && tar -xC /opt/mariadb"
        );
        await Reader.RunAsync("chmod -R a+rX /opt/mariadb; ln -s /opt/mariadb/bin/* /usr/local/bin");
    }

    /// <summary>Merges a guide's YAML into dr.yaml. It has keys of the top level, or of the cluster.</summary>
    public async Task ConfigureAsync(string yaml)
    {
        var whole = YamlJson.ReadObject(await Reader.RunAsync($"cat {Configuration}"), Configuration);
        var added = YamlJson.ReadObject(yaml, "the guide");
        Merge(s_topLevel.Any(added.ContainsKey) ? whole : whole["clusters"]![0]!.AsObject(), added);
        await Reader.WriteAsync(Configuration, $"{whole}");
    }

    /// <summary>What <c>systemctl edit dr-service</c> does.</summary>
    public Task AddToUnitAsync(string lines) =>
        Reader.RunAsync(
            $"""
            mkdir -p /etc/systemd/system/dr-service.service.d
            echo '{lines}' >>/etc/systemd/system/dr-service.service.d/override.conf
            systemctl daemon-reload
            """
        );

    private static void Merge(JsonObject into, JsonObject added)
    {
        foreach (var (key, value) in added)
        {
            var (old, next) = key == "clusters" ? (into[key]![0], value![0]) : (into[key], value);
            if (old is JsonObject section && next is JsonObject more)
            {
                Merge(section, more);
            }
            else
            {
                into[key] = value?.DeepClone();
            }
        }
    }
}
