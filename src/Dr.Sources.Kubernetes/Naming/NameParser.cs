using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Wording;
using Dr.Modules.Topology;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.Sources.Kubernetes.Naming;

/// <summary>Reads every form in which Dr or kubectl names an application, a release, a claim, a database, a file or an item. Pure.</summary>
/// <param name="parts">The names of all parts.</param>
/// <param name="space">The value of <c>-n</c>; null if it is not given. It is not applied to the names of objects.</param>
public sealed class NameParser(IReadOnlyList<string> parts, StoredNames stored, string? space = null)
{
    private const string Release = "release";
    private const string DatabaseSeparator = ":/";

    /// <summary>For a name that states its own type and namespace.</summary>
    public static NameParser Literal { get; } = new([], StoredNames.None);

    public TypedName Parse(string text)
    {
        if (text.Split(':', 2) is [var part, var name] && IsPart(part, name))
        {
            return part switch
            {
                RestoreParts.Volumes => OfVolume(name),
                RestoreParts.Objects => OfObjects(name),
                _ => new(NameKind.Item, part, name),
            };
        }

        if (parts.Contains(text))
        {
            return text == RestoreParts.Volumes ? OfVolume("") : new(NameKind.Item, text, "");
        }

        var first = text.Split('/')[0];
        if (!IsType(first) && (IsDatabase(text) || IsStored(text)))
        {
            return OfVolume(text) with { IsInferred = true };
        }

        // A mistyped part gets the hint for parts.
        return first == text && Spelling.Nearest(text, parts) is not null
            ? new(NameKind.Item, text, "")
            : OfObjects(KubectlNames.Normalize(text));
    }

    /// <summary>
    /// Findings name an object in two words, <c>configmaps shop/ca</c>. Read one by one, the first would select all objects of its type.
    /// </summary>
    public IEnumerable<string> JoinTypes(IReadOnlyList<string> words)
    {
        for (var index = 0; index < words.Count; index++)
        {
            var word = words[index];
            if (
                words.ElementAtOrDefault(index + 1) is { } next
                && MayBeOneName(word, next)
                && IsType(word)
                && !IsType(next.Split('/')[0])
            )
            {
                word = $"{word}/{next}";
                index++;
            }

            yield return word;
        }
    }

    public static bool MayBeOneName(string type, string name) =>
        !type.AsSpan().ContainsAny("/:=") && name.Count('/') == 1 && !name.Split('/')[0].AsSpan().ContainsAny(":=");

    /// <summary>Whether a stored claim, or its namespace, has this name.</summary>
    public bool IsNameOfData(string word) => stored.HasNamespace(word) || stored.HasClaimNamed(word);

    /// <summary>For a command that reads only volumes. There, a word without a type is a namespace, or with <c>-n</c> a claim.</summary>
    public TypedName ParseData(string text)
    {
        var hasPart = text.Split(':', 2) is [var part, _] && parts.Contains(part);
        var hasType = text.Split('/') is [var first, _, ..] && IsOwnType(first) && !stored.HasClaim(Qualify(text));
        return hasPart || hasType || text == RestoreParts.Volumes ? Parse(text) : OfVolume(text);
    }

    private static bool IsOwnType(string word) =>
        word == Release || KubectlNames.Is(ApiTypes.Claims, word) || KubectlNames.Is(ApiTypes.Namespaces, word);

    // The name of an object may have a colon, but no slash after it.
    private static bool IsDatabase(string text) =>
        text.Split(DatabaseSeparator, 2) is [var claim, _] && claim.Count('/') <= 1;

    private bool IsType(string word) => IsOwnType(word) || (word.Length > 0 && stored.HasType(word));

    // With -n, `data:/pgdata` is a database.
    private bool IsPart(string word, string name) =>
        !word.AsSpan().ContainsAny("/= ") && (parts.Contains(word) || space is null || !name.StartsWith('/'));

    private bool IsStored(string text) =>
        space is null ? stored.HasNamespace(text.Split('/')[0]) : stored.HasClaim(Qualify(text));

    private TypedName OfVolume(string name) =>
        TypedName.OfVolume(IsDatabase(name) ? NameKind.Database : NameKind.Files, Qualify(name));

    private TypedName OfObjects(string name)
    {
        var objects = new TypedName(NameKind.Item, RestoreParts.Objects, name);
        // Commas join the terms of a selection. Only the path of a file, below a claim, may have its own.
        if (name.Split(',') is [var term, _, ..] && term.Count('/') < 3)
        {
            return objects;
        }

        return name.Split('/', 2) switch
        {
            [var type, [_, ..] rest] when KubectlNames.Is(ApiTypes.Claims, type) => OfClaim(objects, rest),
            [var type, [_, ..] rest] when KubectlNames.Is(ApiTypes.Namespaces, type) && !rest.Contains('/') =>
                objects with
                {
                    Kind = NameKind.Application,
                    Owner = new(rest, ""),
                },
            // Some operators have a kind of that name.
            [Release, var rest] when !stored.HasType(Release) => WithOwner(objects, NameKind.Release, rest),
            _ => objects,
        };
    }

    private TypedName OfClaim(TypedName objects, string rest)
    {
        if (IsDatabase(rest))
        {
            return OfVolume(rest);
        }

        // With -n, the first word is the claim only if the backups have it. Otherwise it is the namespace, as in a printed name.
        var words = rest.Split('/');
        var isRelative =
            words.Length > 1 && space is not null && !stored.HasClaim(rest) && stored.HasClaim($"{space}/{rest}");
        if (isRelative && words[0] != space)
        {
            return TypedName.OfVolume(NameKind.Files, $"{space}/{rest}");
        }

        return words.Length > 2
            ? TypedName.OfVolume(NameKind.Files, isRelative ? $"{space}/{rest}" : rest)
            : WithOwner(objects, NameKind.Claim, rest);
    }

    private TypedName WithOwner(TypedName objects, NameKind kind, string rest) =>
        rest.Split('/') switch
        {
            [[_, ..] name] => objects with { Kind = kind, Owner = new(space ?? "", name) },
            [[_, ..] within, [_, ..] name] => objects with { Kind = kind, Owner = new(within, name) },
            _ => objects,
        };

    // A pasted name already has its namespace, but a claim may be named after its namespace too.
    private string Qualify(string name)
    {
        var isComplete =
            space is null
            || (IsDatabase(name) && name.Split(DatabaseSeparator)[0].Contains('/'))
            || (
                name.StartsWith($"{space}/", StringComparison.Ordinal)
                && stored.HasClaim(name)
                && !stored.HasClaim($"{space}/{name}")
            );
        return isComplete ? name : $"{space}/{name}".TrimEnd('/');
    }
}
