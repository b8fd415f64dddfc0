using System.Text.Json.Nodes;
using Dr.Distributions.Model;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.LiveCluster.Nodes;
using Dr.Modules.Topology;
using Dr.Recovery;

namespace Dr.Distributions.Planning;

/// <summary>
/// The files that one machine gets. The arguments of the captured unit become settings of a file, because the reset does not read the
/// unit, and so that the installer's own unit works. Pure.
/// </summary>
/// <param name="own">The files of a surviving agent, which it keeps; null for any other machine.</param>
internal sealed class NodeSetup(
    DistributionMaterial material,
    Inventory inventory,
    HostEntry host,
    NodeSettings? own = null
)
{
    // These identify a node and the server that it joins, so Dr sets them for each machine.
    private static readonly string[] s_identity =
    [
        "server",
        "token",
        "token-file",
        "node-name",
        "with-node-id",
        "cluster-init",
    ];
    private static readonly string[] s_ofMaster =
    [
        "disable-apiserver",
        "disable-controller-manager",
        "disable-scheduler",
    ];
    private static readonly string[] s_ofRoles = ["disable-etcd", .. s_ofMaster];

    // What an agent can take from a server, if the cluster had no agent.
    private static readonly string[] s_ofAgent =
    [
        "data-dir",
        "private-registry",
        "profile",
        "selinux",
        "system-default-registry",
    ];

    private Distribution Distribution => material.Cluster.Distribution;

    private IReadOnlyList<string> Roles => NodeRoles.Of(host);

    public bool IsServer => NodeRoles.IsServer(Roles);

    public string Unit => Distribution.UnitOf(Roles);

    /// <summary>Its predecessor if that was read and was of its kind; otherwise the most similar node that was.</summary>
    public ClusterNode Model =>
        field ??= material
            .Cluster.Nodes.Where(node => material.Nodes.ContainsKey(node.Name))
            .MaxBy(node =>
                (
                    node.IsControlPlane == IsServer,
                    node.Name == inventory.RequiredDistribution.PredecessorOf(host.Name),
                    NodeRoles.Of(node).SequenceEqual(Roles)
                )
            )!;

    public NodeSettings Settings =>
        field ??= own ?? (Model.IsControlPlane == IsServer ? material.Nodes[Model.Name] : ForFirstAgent());

    /// <summary>The file for the variables. The units of both distributions read it.</summary>
    public string EnvironmentFile => $"/etc/default/{Unit}";

    /// <summary>The file that removes the arguments of the installed unit.</summary>
    public string DropIn => InstalledUnit.PathOf(Unit, "zz-dr-restore");

    /// <summary>The cluster knows this name with a password that the machine does not get.</summary>
    public bool LacksPassword => material.Cluster.Node(host.Name) is not null && Password is null;

    private BundleFile? Password =>
        own?.Find(NodeSettings.PasswordFile)
        ?? material.Nodes.GetValueOrDefault(host.Name)?.Find(NodeSettings.PasswordFile);

    private string[] OwnKeys =>
        IsServer && !NodeRoles.Of(Model).SequenceEqual(Roles) ? [.. s_identity, .. s_ofRoles] : s_identity;

    /// <summary>The variables that would override the machine's identity.</summary>
    private IReadOnlyList<string> OwnVariables =>
        [
            .. s_identity.Select(key =>
                Distribution.Variable(key == "server" ? "URL" : key.Replace('-', '_').ToUpperInvariant())
            ),
        ];

    /// <summary>The distribution's variables that the installed unit has, and that the captured settings do not include.</summary>
    public IEnumerable<string> UnwantedVariables(UnitSettings installed) =>
        installed
            .Environment.Keys.Where(name => name.StartsWith(Distribution.Variable(""), StringComparison.Ordinal))
            .Except(Settings.Unit.Environment.Keys.Except(OwnVariables).Append(Distribution.Variable("CONFIG_FILE")));

    /// <summary>They replace what the machine has.</summary>
    public IReadOnlyList<BundleFile> Files()
    {
        var last = $"{Settings.ConfigFile}.d/zz-dr-restore.yaml";
        var edited = Settings.ConfigFiles.ToDictionary(
            file => file.Path,
            file => Moved(ConfigText.Without(KeyReading.Text(file), OwnKeys))
        );
        // An earlier rebuild, or an earlier attempt on a surviving agent, may have written this file already.
        var earlier = ConfigText.Without(
            edited.GetValueOrDefault(last, "# Written by dr-restore.\n"),
            [.. Settings.Unit.Arguments().Select(flag => flag.Key)]
        );
        edited[last] = $"{earlier.TrimEnd('\n')}\n{ConfigText.Write(Entries())}";
        return
        [
            .. edited.Select(file => NodeSettings.NewFile(file.Key, file.Value)),
            NodeSettings.NewFile(EnvironmentFile, Variables()),
            .. Password is null ? [] : new[] { Password },
            .. Others.Where(IsOfDistribution),
        ];
    }

    /// <summary>They may belong to the machine's operating system, and are written only if it lacks them.</summary>
    public IReadOnlyList<BundleFile> NamedFiles() => [.. Others.Where(file => !IsOfDistribution(file))];

    /// <summary>The settings that still name an address of the model, and that only the user can correct.</summary>
    public IEnumerable<string> OldAddresses() =>
        from key in (string[])
            ["node-ip", "node-external-ip", "node-external-dns", "node-internal-dns", "advertise-address"]
        let value = Settings.Value(key)
        where
            own is null
            && Model.Address != host.Address
            && value is not null
            && Moved(value).Trim('[', ']', '"', ' ', '\n') != host.Address
        select key;

    private IEnumerable<BundleFile> Others =>
        Settings
            .Files.Except(Settings.ConfigFiles)
            .Where(file =>
                file.Path is not (UnitSettings.Path or NodeSettings.PasswordFile)
                && file.Path != EnvironmentFile
                && file.Path != DropIn
            );

    // A static pod that is kept aside would run twice.
    private bool IsOfDistribution(BundleFile file) =>
        (
            (string[])
                [
                    Distribution.ConfigFolder,
                    $"/etc/systemd/system/{Unit}.service.d",
                    Settings.ServerFolder,
                    $"{Settings.DataDirectory}/agent/etc",
                ]
        ).Any(folder => NamedPaths.IsBelow(file.Path, folder));

    private string Moved(string text) => own is null ? AddressText.Replace(text, Model.Address, host.Address) : text;

    private IEnumerable<(string, JsonNode?)> Entries()
    {
        foreach (
            var flag in Settings
                .Unit.Arguments()
                .Where(flag => flag.Key != "config" && !OwnKeys.Contains(flag.Key))
                .GroupBy(flag => flag.Key, flag => Moved(flag.Value))
        )
        {
            // Arguments follow the values of the files, so they add to a list.
            var isList =
                flag.Count() > 1
                || Settings.Entries.Any(entry =>
                    entry.Key.TrimEnd('+') == flag.Key && (entry.Value is JsonArray || IsRepeatable(flag.Key))
                );
            yield return isList
                ? ($"{flag.Key}+", new JsonArray([.. flag.Select(value => JsonValue.Create(value))]))
                : (flag.Key, flag.Single());
        }

        var first = DistributionInventory.FirstServerOf(inventory);
        yield return ("node-name", host.Name);
        yield return ("token", KeyReading.Text(IsServer ? material.Keys.Token : material.Keys.AgentToken).Trim());
        if (first.Name != host.Name)
        {
            var port =
                Distribution == Distribution.K3s
                    ? new NodeSetup(material, inventory, first).Settings.ApiPort
                    : Distribution.JoinPort;
            yield return (
                "server",
                new UriBuilder(Uri.UriSchemeHttps, first.Address, port).Uri.GetComponents(
                    UriComponents.Scheme | UriComponents.HostAndPort,
                    UriFormat.UriEscaped
                )
            );
        }
        else if (Distribution == Distribution.K3s && material.Cluster.Datastore == Datastore.Etcd)
        {
            yield return ("cluster-init", true);
        }

        foreach (
            var key in s_ofRoles
                .Intersect(OwnKeys)
                .Where(key => !Roles.Contains(s_ofMaster.Contains(key) ? RoleNames.Master : RoleNames.Etcd))
        )
        {
            yield return (key, true);
        }
    }

    private static bool IsRepeatable(string key) =>
        key is "disable" or "node-label" or "node-taint" or "tls-san" || key.EndsWith("-arg", StringComparison.Ordinal);

    // In a form that both systemd and a shell read.
    private string Variables()
    {
        var variables = new SortedDictionary<string, string>(
            Settings.Unit.Environment.ToDictionary(),
            StringComparer.Ordinal
        );
        if (Settings.ConfigFile != $"{Distribution.ConfigFolder}/config.yaml")
        {
            variables[Distribution.Variable("CONFIG_FILE")] = Settings.ConfigFile;
        }

        return string.Concat(
            from variable in variables
            where !OwnVariables.Contains(variable.Key)
            let escaped = string.Concat(
                variable.Value.Select(letter => letter is '"' or '\\' or '$' or '`' ? $"\\{letter}" : $"{letter}")
            )
            select $"{variable.Key}=\"{escaped}\"\n"
        );
    }

    private NodeSettings ForFirstAgent()
    {
        var server = material.Nodes[Model.Name];
        var entries = s_ofAgent
            .Where(key => server.Value(key) is not null)
            .Select(key => (key, (JsonNode?)server.Value(key)));
        var registries = server.Find(
            server.Value("private-registry") ?? $"{Distribution.ConfigFolder}/registries.yaml"
        );
        return new(
            Distribution,
            [
                NodeSettings.NewFile($"{Distribution.ConfigFolder}/config.yaml", ConfigText.Write(entries)),
                .. registries is null
                    ? []
                    : server.Files.IntersectBy(
                        NamedPaths.In(KeyReading.Text(registries)).Append(registries.Path),
                        file => file.Path
                    ),
            ]
        );
    }
}
