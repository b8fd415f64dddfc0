using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Yaml;
using Dr.Pipelines.Age;
using Dr.Setup.Discovery;
using Dr.Setup.Keys;
using Dr.Signing;

namespace Dr.Setup.Continuation;

/// <summary>Replaces the keys that were lost with the old machine, and keeps those that this machine has.</summary>
/// <param name="old">The configuration before the change.</param>
/// <param name="isHere">Whether that is this machine's own, and not the kit's.</param>
internal sealed partial class ContinuedKeys(
    SetupFolder folder,
    RescueKit kit,
    DrConfiguration old,
    bool isHere,
    ProgramEnvironment environment
)
{
    private readonly ConfiguredKeys _keys = new(old, environment.Variable);

    /// <summary>Those of the kit, and those of this machine.</summary>
    public IReadOnlyList<Identity> Identities => [.. kit.ReadIdentities(), .. Find(_keys.ReadIdentities) ?? []];

    public void WriteSigning(YamlEditor yaml)
    {
        const string PrivateFile = $"keys/{NewKeyFiles.SigningKeyName}";
        const string PublicFile = $"keys/{NewKeyFiles.PublicKeyName}";
        using var own = Find(_keys.ReadSigningKey);
        var trusted = Find(_keys.ReadTrusted);
        if (
            own is not null
            && trusted is not null
            && kit.ReadTrusted().All(key => trusted.Any(known => known.Id == key.Id))
        )
        {
            return;
        }

        // The earlier public keys get their own files first, because one of them may be in the file that is written next.
        var files = new List<string> { PublicFile };
        foreach (
            var key in kit.ReadTrusted().UnionBy(trusted ?? [], key => key.Id).Where(key => key.Id != own?.Public.Id)
        )
        {
            files.Add($"keys/{key.Id}{RescueKit.PublicSuffix}");
            folder.Write(files[^1], key.ToPem(), isPublic: true);
        }

        using var created = own is null ? SigningKey.New(environment.Random) : null;
        if (created is not null)
        {
            folder.Write(PrivateFile, created.ToSecretPem());
            yaml.Set("signing.key", PrivateFile);
        }

        folder.Write(PublicFile, (own ?? created)!.Public.ToPem(), isPublic: true);
        yaml.Set("signing.trusted", YamlQuoting.List(files));
    }

    /// <summary>A machine that proves gets a new identity, so that the recovery identity can stay in the safe.</summary>
    /// <param name="stored">By cluster: the recipients of its newest point, in case their file is lost.</param>
    /// <returns>The identity; null if the machine has its own, or the old one had none.</returns>
    public Identity? WriteProver(YamlEditor yaml, IReadOnlyDictionary<ClusterName, IReadOnlyList<string>> stored)
    {
        var isNeeded = old.Identities.Count + old.AbsentIdentities.Count > 0 && Find(_keys.ReadIdentities) is null;
        var prover = isNeeded ? Identity.New(environment.Random) : null;
        if (prover is not null)
        {
            folder.Write(ConfigurationText.ProverIdentity, NewKeyFiles.TextOf(prover, environment.Clock));
            yaml.Set(
                "optionalIdentities",
                YamlQuoting.List([ConfigurationText.ProverIdentity, ConfigurationText.RecoveryIdentity])
            );
            if (yaml.Has("identities"))
            {
                yaml.Set("identities", "[]");
            }
        }

        foreach (var (index, cluster) in old.Clusters.Index())
        {
            SetRecipients(
                yaml,
                $"clusters.{index}",
                cluster,
                prover,
                stored.GetValueOrDefault(cluster.Name)
                    ?? [.. kit.ReadIdentities().Select(identity => $"{identity.Recipient}")]
            );
        }

        return prover;
    }

    private void SetRecipients(
        YamlEditor yaml,
        string place,
        ClusterOptions cluster,
        Identity? prover,
        IReadOnlyList<string> stored
    )
    {
        var recipients = cluster.Recipients.Select(recipient => $"{recipient}").ToList();
        var isFileLost = cluster.RecipientsFile is not null && !(isHere && File.Exists(cluster.RecipientsFile));
        if (isFileLost)
        {
            yaml.Set($"{place}.recipientsFile", "null");
            recipients.AddRange(stored);
        }

        // The identity of the lost machine must not open new points. Dr knows it by the comment that discovery has written.
        var lost = recipients.IndexOf(ProverRecipient().Match(yaml.Text).Value);
        if (prover is not null && lost >= 0 && !isFileLost && yaml.Has($"{place}.recipients.{lost}"))
        {
            yaml.Set($"{place}.recipients.{lost}", $"{prover.Recipient}");
        }
        else if (prover is not null || isFileLost)
        {
            yaml.Set(
                $"{place}.recipients",
                YamlQuoting.List(recipients.Union(prover is null ? [] : [$"{prover.Recipient}"]))
            );
        }
    }

    /// <returns>Null if this machine does not have that key.</returns>
    private T? Find<T>(Func<T> read)
        where T : class
    {
        try
        {
            return isHere ? read() : null;
        }
        catch (KeyException)
        {
            return null;
        }
    }

    [GeneratedRegex($@"age1\w+(?= +# {ConfigurationText.ProverIdentity})")]
    private static partial Regex ProverRecipient();
}
