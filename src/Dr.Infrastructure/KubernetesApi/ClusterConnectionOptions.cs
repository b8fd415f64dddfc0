using Dr.Infrastructure.KeyMaterial;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>How the API server of a cluster is reached.</summary>
public sealed record ClusterConnectionOptions
{
    /// <summary>A kubeconfig file; null inside a pod of the cluster, whose service account is used then.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>Which context of the file; null: its current one.</summary>
    public string? Context { get; init; }

    /// <value>5 seconds, for TCP and TLS together.</value>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <value>75 seconds without receiving a byte. Servers time a request out after 60.</value>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(75);

    /// <value>2 minutes: how long one request is retried while the server is unreachable, as during a restart.</value>
    public TimeSpan OutageTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <value>5 minutes: how long one request waits in total while the server is busy (429, 503).</value>
    public TimeSpan ThrottleTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Polled after an outage, before a request is repeated.</summary>
    public string ReadinessPath { get; init; } = ApiPath.Readiness;

    /// <value>500 objects: the initial page size of a list.</value>
    public int PageSize { get; init; } = 500;

    /// <summary>Used instead of a kubeconfig: one API server, and a certificate that exists in memory only.</summary>
    public (Uri Server, ClientCredentials Credentials)? Direct { get; init; }

    /// <summary>Where the kubelet puts the files of the pod's service account.</summary>
    internal string AccountFolder { get; init; } = PodLogin.Folder;

    /// <summary>Reads the environment, which gives a pod the API server's address.</summary>
    public Func<string, string?> Variable { get; init; } = Environment.GetEnvironmentVariable;

    /// <summary>The origin of the credentials, for messages.</summary>
    public string Place =>
        Kubeconfig ?? (Direct is null ? "the service account of this pod" : "the certificate that Dr has issued");
}
