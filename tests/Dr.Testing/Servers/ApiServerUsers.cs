using System.Text.Json.Nodes;

namespace Dr.Testing.Servers;

/// <summary>Users and service accounts of a test API server, and their kubeconfigs.</summary>
public static class ApiServerUsers
{
    /// <summary>A kubeconfig for a user with a client certificate. Without groups, the user has almost no permissions.</summary>
    public static string KubeconfigOf(this ApiServer server, string user, params IReadOnlyList<string> groups)
    {
        var (certificate, key) = server.Certificates.User(user, groups);
        return server.WriteKubeconfig($"client-certificate: {certificate}", $"client-key: {key}");
    }

    /// <summary>A kubeconfig with these lines about the user, for example <c>token: abc</c>.</summary>
    public static string WriteKubeconfig(this ApiServer server, params IReadOnlyList<string> user) =>
        KubeconfigWriter.Write(
            server.NewFile("kubeconfig"),
            server.Endpoint.ToString(),
            server.Certificates.AuthorityFile,
            user
        );

    /// <summary>Writes a kubeconfig with another address and no trusted CA.</summary>
    public static string WriteKubeconfigFor(this ApiServer server, Uri address, params IReadOnlyList<string> user) =>
        KubeconfigWriter.Write(server.NewFile("kubeconfig"), address.ToString(), null, user);

    /// <summary>
    /// Whether a namespace's default service account exists and, up to 1.23, has its token. Pods cannot be created until then.
    /// </summary>
    public static async Task<bool> HasTokenAsync(
        this ApiServer server,
        string space,
        CancellationToken cancellationToken
    )
    {
        var path = new Uri($"/api/v1/namespaces/{space}/serviceaccounts/default", UriKind.Relative);
        using var answer = await server.Http.GetAsync(path, cancellationToken);
        return answer.IsSuccessStatusCode
            && (
                server.Version != KubernetesVersion.V120
                || JsonNode.Parse(await answer.Content.ReadAsStringAsync(cancellationToken))!["secrets"] is not null
            );
    }

    /// <summary>A token for a service account, which is created if missing. The expiry time may be in the past.</summary>
    public static async Task<string> TokenAsync(
        this ApiServer server,
        string space,
        string account,
        DateTimeOffset until,
        CancellationToken cancellationToken = default
    )
    {
        var name = new JsonObject { ["name"] = account, ["namespace"] = space };
        var body = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "ServiceAccount",
            ["metadata"] = name,
        };
        await server.ApplyAsync(body.ToJsonString(), cancellationToken);
        var uid = (
            await server.KubectlAsync(
                ["-n", space, "get", "serviceaccount", account, "-o", "jsonpath={.metadata.uid}"],
                cancellationToken
            )
        ).Succeeded();
        return ServiceAccountToken.Sign(server.Certificates.AccountKey, space, account, uid.Output, until);
    }

    /// <summary>A kubeconfig with a service account token that is valid for an hour. The caller must grant permissions.</summary>
    public static async Task<string> KubeconfigOfAccountAsync(
        this ApiServer server,
        string space,
        string account,
        CancellationToken cancellationToken = default
    )
    {
        var until = TimeProvider.System.GetUtcNow().AddHours(1);
        return server.WriteKubeconfig($"token: {await server.TokenAsync(space, account, until, cancellationToken)}");
    }
}
