using System.Formats.Tar;
using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Files;
using Dr.Pipelines.Age;
using Dr.Signing;

namespace Dr.Application.Configuration;

/// <summary>A tar file with everything that a restore needs besides the store. It is read in memory, so its identities are written nowhere.</summary>
public sealed class RescueKit
{
    public const string Name = "rescue-kit.tar";
    public const string Variable = "DR_KIT";

    public const string IdentitiesEntry = "keys/recovery.age";
    public const string AuthorityEntry = "keys/store-ca.pem";
    public const string PublicSuffix = ".pub.pem";

    /// <summary>Has the path that dr.yaml had, from which its relative paths start.</summary>
    public const string OriginEntry = "origin.txt";

    private const int MaxEntrySize = 4 << 20;
    private const string Hint =
        "use the file that `dr-service init --discover` or `dr-service kit` wrote, or another copy of it";

    private readonly Dictionary<string, string> _entries = [];

    private RescueKit(string file) => File = file;

    public string File { get; }

    /// <summary>Its dr.yaml as it was written.</summary>
    public string ConfigurationText => _entries[ConfigurationFile.Name];

    /// <inheritdoc cref="OriginEntry"/>
    public string Origin => _entries[OriginEntry].Trim();

    /// <exception cref="DrException">It cannot be read, or is not a kit (<see cref="ErrorCode.Usage"/>).</exception>
    public static RescueKit Read(string file)
    {
        var kit = new RescueKit(file);
        try
        {
            using var reader = new TarReader(System.IO.File.OpenRead(file));
            while (reader.GetNextEntry(copyData: false) is { } entry)
            {
                if (entry is { DataStream: { } data, Length: <= MaxEntrySize })
                {
                    using var text = new StreamReader(data, leaveOpen: true);
                    kit._entries[entry.Name.StartsWith("./", StringComparison.Ordinal) ? entry.Name[2..] : entry.Name] =
                        text.ReadToEnd();
                }
            }
        }
        catch (Exception exception)
            when (exception
                    is IOException
                        or UnauthorizedAccessException
                        or InvalidDataException
                        or FormatException
                        or OverflowException
            )
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot read the rescue kit {file}: {exception.Message}",
                Hint,
                exception
            );
        }

        return
            Array.Find([ConfigurationFile.Name, IdentitiesEntry, OriginEntry], name => !kit._entries.ContainsKey(name))
                is { } missing
            ? throw new DrException(ErrorCode.Usage, $"{file} is not a complete rescue kit: it has no {missing}", Hint)
            : kit;
    }

    public IReadOnlyList<Identity> ReadIdentities() =>
        Identity.ParseFile(_entries[IdentitiesEntry], $"{IdentitiesEntry} in {File}");

    public IReadOnlyList<TrustedKey> ReadTrusted() =>
        [
            .. _entries
                .Where(entry => entry.Key.EndsWith(PublicSuffix, StringComparison.Ordinal))
                .Select(entry => TrustedKey.ParsePem(entry.Value, $"{entry.Key} in {File}")),
        ];

    /// <summary>Its dr.yaml, without what belongs to the machine that it was written on.</summary>
    public DrConfiguration ToConfiguration(Func<string, string?> variable)
    {
        var original = DrConfiguration.Parse(ConfigurationText, Origin, variable);
        var state = StateFolder.Default(variable);
        return (
            original with
            {
                File = File,
                Kit = this,
                Identities = [SecretReference.Parse(File, File)],
                AbsentIdentities = [],
                Store = Portable(original.Store),
                Copies = [.. original.Copies.Select(copy => copy with { Store = Portable(copy.Store) })],
                Clusters =
                [
                    .. original.Clusters.Select(cluster =>
                        cluster with
                        {
                            Proof = cluster.Proof with
                            {
                                Directory = null,
                                Binaries = cluster
                                    .Proof.Binaries.Where(folder => Directory.Exists(folder.Value))
                                    .ToDictionary(),
                            },
                        }
                    ),
                ],
            }
        ).WithState(state);

        StoreOptions Portable(StoreOptions store) =>
            store with
            {
                Settings = store.Settings.FromKit(variable, () => WriteAuthority(state)),
            };
    }

    // The S3 client needs a file.
    private string? WriteAuthority(string state)
    {
        if (!_entries.TryGetValue(AuthorityEntry, out var pem))
        {
            return null;
        }

        var path = Path.Combine(
            Directory.CreateDirectory(state).FullName,
            $"store-ca-{$"{Digest.Of(Encoding.UTF8.GetBytes(pem))}"[^12..]}.pem"
        );
        if (!System.IO.File.Exists(path))
        {
            System.IO.File.WriteAllText(path, pem);
        }

        return path;
    }
}
