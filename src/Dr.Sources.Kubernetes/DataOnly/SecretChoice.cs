using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Kubernetes.Comparison;
using Dr.Sources.Kubernetes.Model;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;
using Dr.Sources.Kubernetes.Rollbacks;
using Dr.Sources.Kubernetes.Secrets;

namespace Dr.Sources.Kubernetes.DataOnly;

/// <summary>Decides which values of its Secrets an installed application gets with its data. It names no value. Pure.</summary>
/// <param name="live">Its objects in the target.</param>
/// <param name="stored">Its objects in the restored state; null if no Secrets are stored.</param>
internal sealed class SecretChoice(
    Rollback request,
    IReadOnlyList<ServedObject> live,
    IReadOnlyList<ServedObject>? stored,
    Obstacles obstacles
)
{
    private readonly DataRequest _data = request.Data!;
    private readonly ILookup<string, (ServedObject User, SecretReference Reference)> _readers = ReadersIn(live);
    private readonly ILookup<string, (ServedObject User, SecretReference Reference)> _storedReaders = ReadersIn(
        stored ?? []
    );

    /// <inheritdoc cref="ObjectsInventory.DataKeys"/>
    public Dictionary<string, IReadOnlyList<string>> Keys { get; } = [];

    /// <summary>The options that name the restored state.</summary>
    public required string State { get; init; }

    public List<Decision> Decisions { get; } = [];

    /// <summary>For what may not fit the data afterwards.</summary>
    public List<RestoreItem> Rows { get; } = [];

    public List<Finding> Notices { get; } = [];

    public static string RowOf(ObjectName secret) => $"{ApiTypes.Secrets.Kind}/{secret.Namespace}/{secret.Name}";

    /// <exception cref="DrException">The user keeps a Secret that the target lacks (<see cref="ErrorCode.Usage"/>).</exception>
    public SecretChoice Run()
    {
        var secrets = SecretsIn(live).ToList();
        if (_data.KeptSecrets.FirstOrDefault(kept => !secrets.Exists(secret => Names(kept, secret))) is { } unknown)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"--keep-secret: namespace/{request.Namespace} has no '{unknown}'",
                "write SECRET or SECRET/KEY; `--dry-run` without this option names those that Dr would change"
            );
        }

        foreach (
            var secret in secrets.Where(secret =>
                _readers.Contains(secret.Name.Name) || secret.Owners.Any(owner => owner.Group.Contains('.'))
            )
        )
        {
            if (stored is null && DataKeys.In(secret.Content).Any() && !_data.KeptSecrets.Contains(secret.Name.Name))
            {
                Doubt(
                    secret.Name,
                    "no backup has its earlier values, because Secrets are read from etcd; if the data needs those, set them"
                );
            }
            else if (SecretsIn(stored ?? []).FirstOrDefault(other => other.Name == secret.Name) is { } earlier)
            {
                Compare(earlier, secret);
                CheckLackingKeys(earlier, secret);
            }
        }

        CheckCopies(secrets);

        foreach (
            var secret in SecretsIn(stored ?? []).ExceptBy(secrets.Select(secret => secret.Name), secret => secret.Name)
        )
        {
            if (
                DataKeys.In(secret.Content).Any()
                && _storedReaders[secret.Name.Name].Any(reader => _data.Claims.Any(claim => Mounts(reader.User, claim)))
            )
            {
                Doubt(
                    secret.Name,
                    $"the data was used with it, and the target lacks it; `{CommandFor(secret.Name)}` creates it, so that you can copy its values"
                );
            }
        }

        return this;
    }

    private static IEnumerable<ServedObject> SecretsIn(IEnumerable<ServedObject> objects) =>
        objects.Where(item => item.Name.Type == ApiTypes.Secrets);

    private static bool Names(string entry, ServedObject secret) =>
        entry.Split('/', 2) is var parts
        && parts[0] == secret.Name.Name
        && (parts is [_] || secret.Content.At("data", parts[1]) is not null);

    private static bool Mounts(ServedObject user, string claim) =>
        ClaimUse.Mounts(user.Content, ClaimName.Of(claim).Name);

    // What a deployer reads are settings.
    private static ILookup<string, (ServedObject User, SecretReference Reference)> ReadersIn(
        IEnumerable<ServedObject> objects
    ) =>
        (
            from item in objects
            where !Deployer.IsType(item.Name.Type)
            from reference in DataKeys.ReadBy(item.Name, item.Content)
            select (User: item, Reference: reference)
        ).ToLookup(reader => reader.Reference.Name);

    private string CommandFor(ObjectName secret) =>
        string.Join(' ', [$"dr-restore restore {RowOf(secret)} {State}", .. request.Options.Except(["--suspended"])]);

    private void Doubt(ObjectName secret, string reason) =>
        Rows.Add(new RestoreItem(RestoreParts.Objects, RowOf(secret)).AtBest(ItemState.NotChecked, reason));

    private void Compare(ServedObject earlier, ServedObject secret)
    {
        var name = secret.Name.Name;
        var taken = DataKeys
            .Differing(earlier.Content, secret.Content)
            .FindAll(key =>
                !_data.KeptSecrets.Contains(name)
                && !_data.KeptSecrets.Contains($"{name}/{key}")
                && !IsOfOtherData(name, key)
            );
        var kept = (secret.Content.ObjectAt("data") ?? [])
            .Where(entry =>
                earlier.Content.At("data", entry.Key) is { } value && !JsonNode.DeepEquals(value, entry.Value)
            )
            .Select(entry => entry.Key)
            .Except(taken)
            .ToList();
        var keeps = kept.Count == 0 ? null : $"keeps its own {string.Join(", ", kept)}";
        if (taken.Count > 0)
        {
            Keys[name] = taken;
            Decisions.Add(
                new(
                    $"Secret {name}",
                    $"gets the stored {string.Join(", ", taken)}",
                    keeps is null ? $"--keep-secret {name} leaves it as it is" : $"it {keeps}"
                )
            );
            CheckSource(secret, string.Join(", ", taken));
        }
        else if (keeps is not null)
        {
            Decisions.Add(
                new(
                    $"Secret {name}",
                    keeps,
                    "they differ from the stored ones, but are settings of this cluster, belong to data that is not restored, or are named by --keep-secret"
                )
            );
        }
    }

    // Another version of a chart may have another name for a key.
    private void CheckLackingKeys(ServedObject earlier, ServedObject secret)
    {
        var name = secret.Name.Name;
        var lacking = DataKeys
            .In(earlier.Content)
            .Where(key =>
                secret.Content.At("data", key) is null
                && _storedReaders[name]
                    .Any(reader => reader.Reference.Keys.Count == 0 || reader.Reference.Keys.Contains(key))
            )
            .ToList();
        if (lacking.Count > 0 && !_data.KeptSecrets.Contains(name))
        {
            Doubt(
                secret.Name,
                $"the data was used with its {string.Join(", ", lacking)}, which the target lacks; if that has another name now, give it the stored value"
            );
        }
    }

    // A URL that is kept for its address may contain a password that is replaced.
    private void CheckCopies(List<ServedObject> secrets)
    {
        var replaced = secrets
            .SelectMany(secret => TakenOf(secret).Select(key => DataKeys.ValueOf(secret.Content, key).Trim()))
            .ToList();
        foreach (var secret in secrets.Where(secret => _readers.Contains(secret.Name.Name)))
        {
            var copies = (secret.Content.ObjectAt("data") ?? [])
                .Select(entry => entry.Key)
                .Except(TakenOf(secret))
                .Where(key => replaced.Exists(value => DataKeys.Contains(DataKeys.ValueOf(secret.Content, key), value)))
                .ToList();
            if (copies.Count > 0)
            {
                Doubt(
                    secret.Name,
                    $"its {string.Join(", ", copies)} stays, and contains a value that the restore replaces; put the restored value there"
                );
            }
        }

        IReadOnlyList<string> TakenOf(ServedObject secret) => Keys.GetValueOrDefault(secret.Name.Name) ?? [];
    }

    /// <summary>Whether a workload reads the key whose claims all keep their files, which may have the present value.</summary>
    private bool IsOfOtherData(string secret, string key)
    {
        var users = _readers[secret]
            .Where(reader => reader.Reference.Keys.Count == 0 || reader.Reference.Keys.Contains(key))
            .Select(reader => reader.User)
            .ToList();
        var other = users.Find(user =>
            ClaimUse.NamesAndPrefixesIn(user.Content).Any() && !_data.Claims.Any(claim => Mounts(user, claim))
        );
        if (other is not null && users.Find(user => _data.Databases.Any(claim => Mounts(user, claim))) is { } database)
        {
            obstacles.Add(
                $"{database.Key} needs the stored {key} of the Secret {secret}, but {other.Key} reads that too, and gets no files",
                $"install the application with the claims that it had; or add --keep-secret {secret}/{key}, and change that password in the restored database"
            );
        }

        return other is not null;
    }

    // An ExternalSecret, a SealedSecret and the like copy their values from somewhere else.
    private void CheckSource(ServedObject secret, string keys)
    {
        if (
            secret.Owners.FirstOrDefault(owner => owner.Kind.Contains("Secret", StringComparison.Ordinal)) is { } copier
        )
        {
            var source = $"the source of the {copier.Kind} {copier.Name}";
            obstacles.AddUnlessSuspended(
                $"{source} would overwrite the stored {keys} in {secret.Key}",
                $"set them to their earlier values in {source}; or scale its controller to 0"
            );
            Rows.Add(
                new RestoreItem(RestoreParts.Objects, $"{copier.Kind}/{request.Namespace}/{copier.Name}").AtBest(
                    ItemState.NotChecked,
                    $"before its controller runs again, copy {keys} from {secret.Key} into its source"
                )
            );
        }
        else if (secret.Owners is [var owner, ..])
        {
            Notice(
                secret,
                $"belongs to the {owner.Kind} {owner.Name}, whose controller may write it again",
                $"if that object names {keys}, or where they come from, set the restored values there"
            );
        }
        else if (HelmRecord.ReleaseOf(secret.Content) is { } release)
        {
            Notice(
                secret,
                $"belongs to the Helm release {release}, which writes it at each upgrade",
                $"unless the chart reads {keys} from this Secret, put the restored ones into its values"
            );
        }
    }

    private void Notice(ServedObject secret, string message, string hint) =>
        Notices.Add(new(Severity.Notice, Codes.Objects.Deployer, secret.Key, message, hint));
}
