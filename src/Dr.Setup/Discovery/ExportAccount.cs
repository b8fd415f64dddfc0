using System.Text;
using Dr.Application.Configuration;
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

    /// <returns>The text of a kubeconfig for the account.</returns>
    public static async Task<string> CreateAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var plan = await TypePlan.DiscoverAsync(api, cancellationToken);
        foreach (var document in ExportRole.Documents(plan.Types.UnionBy(ClusterStorage.Types, type => type.Name)))
        {
            var (apiVersion, kind) = (document.TextAt("apiVersion")!, document.TextAt("kind")!);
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
        using var login = await ApiLogin.ReadAsync(api.Options, api.Clock, cancellationToken);
        return Kubeconfig(login, await AwaitTokenAsync(api, cancellationToken));
    }

    private static async Task<string> AwaitTokenAsync(ApiClient api, CancellationToken cancellationToken)
    {
        var token = await new Poll(api.Clock, TimeSpan.FromMinutes(1), TimeSpan.FromMilliseconds(500)).UntilAsync(
            async () => (await api.FindAsync(s_token, cancellationToken)).TextAt("data", "token"),
            found => found is not null,
            cancellationToken
        );
        return token is not null
            ? Encoding.UTF8.GetString(Convert.FromBase64String(token))
            : throw new DrException(
                ErrorCode.Failed,
                $"the cluster put no token into the Secret {s_token.Namespace}/{s_token.Name}",
                "check that kube-controller-manager runs, then run this command again"
            );
    }

    private static string Kubeconfig(ApiLogin login, string token)
    {
        var authority = login.Authorities is { } trusted
            ? Convert.ToBase64String(Encoding.ASCII.GetBytes(trusted.ExportCertificatePems()))
            : null;
        (string Key, string? Value)[] settings =
        [
            ("server", login.Server.AbsoluteUri.TrimEnd('/')),
            ("certificate-authority-data", authority),
            ("tls-server-name", login.ServerName),
            ("proxy-url", login.Proxy?.AbsoluteUri),
            ("insecure-skip-tls-verify", login.TrustsAnybody ? "true" : null),
        ];
        return $$"""
            apiVersion: v1
            kind: Config
            current-context: dr
            contexts:
              - {name: dr, context: {cluster: dr, user: {{ExportRole.Name}} } }
            clusters:
              - name: dr
                cluster:
            {{string.Join(
                '\n',
                settings.Where(setting => setting.Value is not null).Select(setting =>
                    $"      {setting.Key}: {YamlQuoting.Text(setting.Value!)}"
                )
            )}}
            users:
              - name: {{ExportRole.Name}}
                user:
                  token: {{token}}

            """;
    }
}
