using System.Security.Cryptography.X509Certificates;
using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.Yaml;
using k8s.Authentication;
using k8s.KubeConfigModels;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>One context of a kubeconfig file, understood as kubectl does.</summary>
internal sealed class KubeconfigLogin
{
    private readonly string _file;
    private readonly string _context;
    private readonly string? _proxy;
    private readonly string? _tokenFile;
    private readonly TimeProvider _clock;

    private KubeconfigLogin(string file, string context, string? proxy, string? tokenFile, TimeProvider clock)
    {
        _file = file;
        _context = context;
        _proxy = proxy;
        _tokenFile = tokenFile;
        _clock = clock;
    }

    /// <exception cref="ClusterException">The file or what it names cannot be used.</exception>
    /// <exception cref="KeyException">Other users can read a file that holds a secret.</exception>
    public static async Task<ApiLogin> ReadAsync(
        string file,
        string? context,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        var (content, extras) = await LoadAsync(file, cancellationToken);
        var name = context ?? content.CurrentContext;
        var known = string.Join(", ", (content.Contexts ?? []).Select(context => context.Name));
        var details = string.IsNullOrEmpty(name)
            ? throw Failure(file, "it has no current context", $"name one of its contexts: {known}")
            : (content.Contexts ?? []).FirstOrDefault(context => context.Name == name)?.ContextDetails
                ?? throw Failure(file, $"it has no context '{name}'", $"name one of its contexts: {known}");
        var proxy = extras.ProxyOf(details.Cluster ?? "");
        var tokenFile = extras.TokenFileOf(details.User ?? "");
        var login = new KubeconfigLogin(file, name, proxy, tokenFile, clock);
        var cluster = (content.Clusters ?? []).FirstOrDefault(entry => entry.Name == details.Cluster)?.ClusterEndpoint;
        var user = (content.Users ?? []).FirstOrDefault(entry => entry.Name == details.User)?.UserCredentials;
        return await login.AssembleAsync(
            cluster ?? throw login.Wrong($"its cluster '{details.Cluster}' is not in the file"),
            string.IsNullOrEmpty(details.User)
                ? new UserCredentials()
                : user ?? throw login.Wrong($"its user '{details.User}' is not in the file"),
            cancellationToken
        );
    }

    private async Task<ApiLogin> AssembleAsync(
        ClusterEndpoint cluster,
        UserCredentials user,
        CancellationToken cancellationToken
    )
    {
        RefuseOpen(user);
        var credential = CredentialOf(user);
        if (credential is ExecCredential)
        {
            // why: the plugin may return a client certificate, which the first connection needs
            await credential.GetAuthenticationHeaderAsync(cancellationToken);
        }

        var own = credential is ExecCredential { Status: { ClientCertificateData: { } pem, ClientKeyData: { } key } }
            ? PemFiles.Client(pem, key, $"the command {user.ExternalExecution.Command}", _clock)
            : CertificateOf(user);
        return new ApiLogin(ServerOf(cluster))
        {
            Authorities = AuthoritiesOf(cluster),
            TrustsAnybody = cluster.SkipTlsVerify,
            ServerName = string.IsNullOrEmpty(cluster.TlsServerName) ? null : cluster.TlsServerName,
            Proxy = ProxyOf(),
            Certificate = own?.Certificate,
            CertificateChain = own?.Chain ?? [],
            Credential = credential,
        };
    }

    private Uri ServerOf(ClusterEndpoint cluster) =>
        Uri.TryCreate(cluster.Server, UriKind.Absolute, out var server) && server.Scheme is "https" or "http"
            ? server
            : throw Wrong($"its server '{cluster.Server}' is not an http or https address");

    private Uri? ProxyOf() =>
        _proxy is null ? null
        : Uri.TryCreate(_proxy, UriKind.Absolute, out var proxy) && proxy.Scheme is "http" or "https" or "socks5"
            ? proxy
        : throw Wrong("its proxy-url is not an http, https or socks5 address");

    private X509Certificate2Collection? AuthoritiesOf(ClusterEndpoint cluster) =>
        cluster.CertificateAuthorityData is { Length: > 0 } data
            ? PemFiles.Authorities(Decode("certificate-authority-data", data), $"context {_context} in {_file}")
        : cluster.CertificateAuthority is { Length: > 0 } path ? PemFiles.Authorities(PathOf(path))
        : null;

    private (X509Certificate2 Certificate, X509Certificate2Collection Chain)? CertificateOf(UserCredentials user)
    {
        var pem = Pem(
            "client-certificate-data",
            user.ClientCertificateData,
            "client certificate",
            user.ClientCertificate
        );
        var key = Pem("client-key-data", user.ClientKeyData, "client key", user.ClientKey);
        if (pem is null != key is null)
        {
            throw Wrong("its user has a client certificate without a key, or a key without a certificate");
        }

        return pem is null ? null : PemFiles.Client(pem, key!, $"context {_context} in {_file}", _clock);
    }

    private ITokenProvider? CredentialOf(UserCredentials user) =>
        // As in kubectl, a token file takes precedence over an inline token.
        _tokenFile is not null
            ? new TokenFileCredential(PathOf(_tokenFile), _clock)
            : user switch
            {
                { Token: { Length: > 0 } token } => new StringTokenProvider(token, "Bearer"),
                { ExternalExecution: { } exec } => new ExecCredential(CommandOf(exec), _clock),
                { UserName: { Length: > 0 } name } => Basic(name, user.Password ?? ""),
                { AuthProvider: { } provider } => throw Wrong(
                    $"its user needs the auth-provider '{provider.Name}', which clients no longer support",
                    "use an exec command, a token or a client certificate instead"
                ),
                _ => null,
            };

    private ExternalExecution CommandOf(ExternalExecution exec)
    {
        if (exec.EnvironmentVariables?.Any(variable => variable.GetValueOrDefault("name") is null) == true)
        {
            throw Wrong("a variable of its exec section has no name");
        }

        if (string.IsNullOrEmpty(exec.Command) || string.IsNullOrEmpty(exec.ApiVersion))
        {
            throw Wrong("the exec section of its user needs a command and an apiVersion");
        }

        // A command with a slash is a path relative to the file. Any other is looked up in PATH.
        exec.Command = exec.Command.Contains('/', StringComparison.Ordinal) ? PathOf(exec.Command) : exec.Command;
        return exec;
    }

    private void RefuseOpen(UserCredentials user)
    {
        if (user.ClientKey is { Length: > 0 } key)
        {
            SecretReference.RefuseOpen("the client key", PathOf(key));
        }

        if ((user.Token ?? user.ClientKeyData ?? user.Password) is { Length: > 0 })
        {
            SecretReference.RefuseOpen("the kubeconfig", _file);
        }
    }

    private string? Pem(string key, string? data, string what, string? path) =>
        data is { Length: > 0 } ? Decode(key, data)
        : path is { Length: > 0 } ? PemFiles.Text(what, PathOf(path))
        : null;

    private string Decode(string key, string data)
    {
        try
        {
            return Encoding.UTF8.GetString(Convert.FromBase64String(data));
        }
        catch (FormatException)
        {
            throw Wrong($"its {key} is not valid base64");
        }
    }

    private string PathOf(string path) => Path.GetFullPath(path, Path.GetDirectoryName(Path.GetFullPath(_file))!);

    private static StringTokenProvider Basic(string name, string password) =>
        new(Convert.ToBase64String(Encoding.UTF8.GetBytes($"{name}:{password}")), "Basic");

    internal static async Task<(K8SConfiguration, KubeconfigExtras)> LoadAsync(
        string file,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var text = await File.ReadAllTextAsync(file, cancellationToken);
            // KubernetesYaml would load every type of its library, which takes tens of megabytes.
            return (
                YamlObjects.Parse<K8SConfiguration>(text) ?? throw Failure(file, "it is empty"),
                YamlObjects.Parse<KubeconfigExtras>(text) ?? new KubeconfigExtras()
            );
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failure(file, e.Message, "check the path and its permissions");
        }
        catch (Exception e) when (e is not ClusterException and not OperationCanceledException)
        {
            // The parser's message may quote the line, which may contain a token.
            throw Failure(file, "it is not valid kubeconfig YAML");
        }
    }

    private ClusterException Wrong(string reason, string? hint = null) =>
        Failure(_file, $"context {_context}: {reason}", hint);

    private static ClusterException Failure(string file, string reason, string? hint = null) =>
        new(
            ClusterErrorKind.Configuration,
            $"cannot use the kubeconfig {file}: {reason}",
            hint ?? $"fix the file; `kubectl --kubeconfig {file} config view` shows how it is parsed"
        );
}
