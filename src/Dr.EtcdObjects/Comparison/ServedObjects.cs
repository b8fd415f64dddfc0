using System.Text.Json.Nodes;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Topology;
using Dr.Proofs;
using Dr.Sources.Kubernetes.Leaks;
using Dr.Sources.Kubernetes.Model;

namespace Dr.EtcdObjects.Comparison;

/// <summary>
/// Lists a point's objects from an API server on the restored members and compares each with the export. Works type by type, and keeps
/// only a few numbers per object of the current type.
/// </summary>
public sealed class ServedObjects(ApiClient client, TimeProvider clock)
{
    // Custom resources are served a few seconds later than built-in types.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    private readonly Dictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _unread = new(StringComparer.Ordinal);

    /// <summary>False if another version of Dr exported them, which may have stripped other fields.</summary>
    public bool HasSameRules { get; init; } = true;

    /// <param name="index">The index entries, grouped by type in the order of the manifest.</param>
    /// <exception cref="ClusterException">The server is unavailable.</exception>
    public async Task<ObjectsReport> AskAsync(
        ObjectsFacts facts,
        IEnumerable<IndexEntry> index,
        SnapshotHistory history,
        CancellationToken cancellationToken
    )
    {
        var absent = RegistryComparison.StoredHere(facts).Where(history.Lacks).Select(type => type.Type).ToList();
        var types = RegistryComparison.StoredHere(facts).Where(type => !absent.Contains(type.Type)).ToList();
        await CountAsync(types, cancellationToken);
        var leaks = Enum.Parse<LeakPolicy>(facts.LeakPolicy, ignoreCase: true);
        var standings = new ObjectMatches();
        using var lines = index.GetEnumerator();
        foreach (var type in facts.Types.Where(type => type.Exported > 0))
        {
            var comparison = new TypeComparison(type, leaks, history);
            for (var left = type.Exported; left > 0 && lines.MoveNext(); left--)
            {
                comparison.Add(lines.Current);
            }

            if (_counts.ContainsKey(type.Type) && await CompareAsync(comparison, cancellationToken))
            {
                standings.Add(comparison);
            }
        }

        var version = client.Capabilities.Text;
        var text =
            $"kube-apiserver {version} on the restored members serves {_counts.Values.Sum()} objects of {_counts.Count} types{standings.Text()}";
        var unserved = types.Select(type => type.Type).Except(_counts.Keys).Except(_unread.Keys).ToList();
        return new ObjectsReport(
            new CoveredPart(RestoreParts.Objects, text),
            [
                .. standings.Findings(HasSameRules && version == facts.ServerVersion),
                .. unserved.Count == 0 ? [] : new[] { Unserved(unserved, version) },
                .. absent.Count == 0 ? [] : new[] { RegistryComparison.NotInSnapshot(absent) },
                .. _unread.Count == 0 ? [] : new[] { Unread() },
            ]
        );
    }

    /// <summary>Waits for types that are not served yet.</summary>
    private async Task CountAsync(List<ObjectTypeFacts> types, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, s_timeout, s_pause);
        do
        {
            foreach (var type in types.Where(type => !_counts.ContainsKey(type.Type)))
            {
                await CountAsync(type, cancellationToken);
            }
        } while (_counts.Count != types.Count && await poll.NextAsync(cancellationToken));
    }

    private async Task CountAsync(ObjectTypeFacts type, CancellationToken cancellationToken)
    {
        try
        {
            var path = ApiPath.With(ApiPath.Of(type.ToResource(), null), ("limit", "1"));
            // Not retried: a webhook that the sandbox lacks blocks each attempt for half a minute.
            var request = ApiRequest.Get($"count {type.Type}", path) with
            {
                IsRepeatable = false,
                MayBeMissing = true,
            };
            var page = (await client.AnswerAsync(request, cancellationToken)).ToJson();
            var more = page["metadata"]?["remainingItemCount"]?.GetValue<long>() ?? 0;
            _counts[type.Type] = (page["items"] as JsonArray ?? []).Count + more;
            _unread.Remove(type.Type);
        }
        catch (ClusterException exception) when (exception.Kind == ClusterErrorKind.NotFound)
        {
            // why: it is not served, or not yet
            _unread.Remove(type.Type);
        }
        catch (ClusterException exception) when (exception.Status is not null)
        {
            _unread[type.Type] = exception.Message;
        }
    }

    /// <summary>False if the server cannot read the type.</summary>
    private async Task<bool> CompareAsync(TypeComparison comparison, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var what in new ObjectList(client, comparison.Resource).ReadAsync(cancellationToken))
            {
                switch (what)
                {
                    case ListStarted:
                        comparison.Begin();
                        break;
                    case ListedObject listed:
                        comparison.Take(listed.ToJson());
                        break;
                }
            }

            return true;
        }
        catch (ClusterException exception) when (exception.Status is not null)
        {
            _unread[comparison.Name] = exception.Message;
            return false;
        }
    }

    private static Finding Unserved(IReadOnlyList<string> types, string version) =>
        new(
            Severity.Notice,
            Codes.Proof.TypesUnserved,
            types.Count == 1 ? types[0] : $"{types.Count} types",
            $"kube-apiserver {version} of the sandbox does not serve these types, so they were not checked: {string.Join(", ", types)}",
            "use the cluster's version of kube-apiserver"
        );

    private Finding Unread()
    {
        var unread = new Finding(
            Severity.Notice,
            Codes.Proof.TypesUnread,
            _unread.Count == 1 ? _unread.Keys.First() : $"{_unread.Count} types",
            $"the sandbox's API server cannot read these, so they were not compared: {string.Join(", ", _unread.Keys)}",
            "they need the cluster's conversion webhook or encryption key; run a drill on rehearsal machines to test them"
        );
        // why: a server names the first object that it cannot decrypt
        return unread with { Message = $"{unread.Message}; it says: {_unread.Values.First()}", Unsealed = unread };
    }
}

/// <summary>The result of checking a point's objects.</summary>
public sealed record ObjectsReport(CoveredPart Covered, IReadOnlyList<Finding> Findings)
{
    /// <summary>The verdict on the point if its objects were all restored on their own.</summary>
    public TrialReport? Trial { get; init; }

    public SourceProofState State { get; init; } = SourceProofState.Compared;
}
