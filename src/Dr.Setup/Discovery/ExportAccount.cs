using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Setup.Discovery;

/// <summary>Creates the read-only account of <see cref="ExportRole"/> in the cluster, with a token that does not expire.</summary>
internal static class ExportAccount
{
    private static readonly ObjectName s_token = new(
        ApiTypes.Secrets,
        ExportRole.Namespace,
        $"{ExportRole.Name}-token"
    );

    public static IReadOnlyList<string> Changes { get; } =
    [
        $"Namespace {ExportRole.Namespace}",
        $"ServiceAccount {ExportRole.Namespace}/{ExportRole.Name}",
        $"Secret {s_token.Namespace}/{s_token.Name}, its token",
        $"ClusterRole and ClusterRoleBinding {ExportRole.Name}: get and list, without Secrets",
    ];

    /// <param name="scratch">A private folder.</param>
    /// <returns>A kubeconfig with which the account has logged in.</returns>
    /// <exception cref="DrException">It cannot log in from this machine.</exception>
    public static async Task<AccountLogin> CreateAsync(
        ApiClient api,
        string scratch,
        CancellationToken cancellationToken
    )
    {
        var plan = await TypePlan.DiscoverAsync(api, cancellationToken);
        foreach (var document in ExportRole.Documents(plan.Types.UnionBy(ClusterStorage.Types, type => type.Name)))
        {
            var apiVersion = document.TextAt("apiVersion")!;
            var kind = document.TextAt("kind")!;
            var type = new ResourceType(
                ResourceType.GroupOf(apiVersion),
                "v1",
                kind,
                $"{kind.ToLowerInvariant()}s",
                document.At("metadata", "namespace") is not null
            );
            await api.ApplyAsync(ObjectName.Of(type, document), DrJson.ToBytes(document), cancellationToken);
        }

        var secret = new
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = new
            {
                s_token.Name,
                s_token.Namespace,
                Annotations = new Dictionary<string, string>
                {
                    ["kubernetes.io/service-account.name"] = ExportRole.Name,
                },
            },
            Type = "kubernetes.io/service-account-token",
        };
        await api.ApplyAsync(s_token, DrJson.ToBytes(secret), cancellationToken);
        return await new AccountLogins(api, scratch).FindAsync(
            await AwaitTokenAsync(api, cancellationToken),
            cancellationToken
        );
    }

    private static async Task<JsonNode> AwaitTokenAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var secret = await new Poll(api.Clock, TimeSpan.FromMinutes(1), TimeSpan.FromMilliseconds(500)).UntilAsync(
            () => api.FindAsync(s_token, cancellationToken),
            found => found.TextAt("data", "token") is not null,
            cancellationToken
        );
        return secret.TextAt("data", "token") is not null
            ? secret.At("data")!
            : throw new DrException(
                ErrorCode.Failed,
                $"the cluster put no token into the Secret {s_token.Namespace}/{s_token.Name}",
                "check that kube-controller-manager runs, then run this command again"
            );
    }
}
