using System.Net;

namespace Dr.Testing.Servers;

/// <summary>
/// A real Kubernetes API server with etcd and, by default, a controller manager. They run as child processes on their own loopback
/// addresses, with RBAC, default admission, HTTPS, client certificates and signed service account tokens. Ready in about five seconds.
/// </summary>
public sealed class ApiServer : IAsyncDisposable
{
    private readonly TestFolder _folder;
    private readonly LoopbackSubnet _subnet;
    private readonly ApiServerOptions _options;
    private readonly List<ProcessRunner> _controllers = [];
    private readonly Lazy<HttpClient> _http;
    private ProcessRunner _server = null!;
    private int _files;

    private ApiServer(ApiServerOptions options, EtcdCluster etcd)
    {
        _options = options;
        Etcd = etcd;
        _folder = TestFolder.Create("kubernetes");
        _subnet = LoopbackSubnet.Claim();
        Certificates = ApiServerCertificates.Create(_folder.SubFolder("pki"), [Address]);
        var (certificate, key) = Certificates.User("admin", "system:masters");
        Kubeconfig = this.WriteKubeconfig($"client-certificate: {certificate}", $"client-key: {key}");
        AdminFiles = (certificate, key);
        _http = new Lazy<HttpClient>(() => Certificates.OpenHttp(Endpoint, certificate, key));
    }

    public KubernetesVersion Version => _options.Version;

    public string Address => _subnet.Address(1);

    public Uri Endpoint => new($"https://{Address}:{ControlPlaneFlags.Port}");

    /// <summary>The administrator's kubeconfig.</summary>
    public string Kubeconfig { get; }

    /// <summary>The administrator's client certificate and key.</summary>
    public (string Certificate, string Key) AdminFiles { get; }

    /// <summary>A plain HTTP client with administrator rights, independent of Dr's client. URLs are relative to the server.</summary>
    public HttpClient Http => _http.Value;

    public ApiServerCertificates Certificates { get; }

    public EtcdCluster Etcd { get; }

    public static async Task<ApiServer> StartAsync(
        ApiServerOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        options ??= new ApiServerOptions();
        var members = new EtcdClusterOptions { Members = options.EtcdMembers };
        var etcd = options.Etcd ?? await EtcdCluster.StartAsync(members, cancellationToken);
        var server = new ApiServer(options, etcd);
        try
        {
            await server.BeginAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>A path of a new file in the server's own folder.</summary>
    public string NewFile(string name) => _folder.File($"{Interlocked.Increment(ref _files)}-{name}");

    /// <summary>Runs stock kubectl as the administrator.</summary>
    public Task<ToolResult> KubectlAsync(
        IEnumerable<string> arguments,
        CancellationToken cancellationToken = default
    ) => KubectlAsync(arguments, null, cancellationToken);

    /// <summary>Runs stock kubectl as the administrator, with the given standard input.</summary>
    public Task<ToolResult> KubectlAsync(
        IEnumerable<string> arguments,
        Stream? input,
        CancellationToken cancellationToken
    ) =>
        StockTools.RunAsync(
            Version.Binary("kubectl"),
            [$"--kubeconfig={Kubeconfig}", $"--cache-dir={_folder.File("kubectl-cache")}", .. arguments],
            input,
            cancellationToken: cancellationToken
        );

    /// <summary>Compacts etcd to the current revision, which expires lists in progress.</summary>
    public async Task CompactAsync(CancellationToken cancellationToken = default)
    {
        var revision = await Etcd.Gateway.RevisionAsync(cancellationToken);
        (await Etcd.ExecAsync(["compact", $"{revision}"], cancellationToken)).Succeeded();
    }

    /// <summary>Kills the server. etcd keeps running.</summary>
    public Task KillAsync(CancellationToken cancellationToken = default) => _server.KillAsync(cancellationToken);

    /// <summary>Restarts the server and waits until it is ready.</summary>
    public async Task StartAgainAsync(CancellationToken cancellationToken = default)
    {
        await _server.StartAsync(cancellationToken);
        await AwaitReadyAsync(cancellationToken);
    }

    /// <summary>Opens a plain HTTP proxy to the server that authenticates as the administrator.</summary>
    public PlainProxy OpenPlainProxy() =>
        PlainProxy.To(Endpoint, Certificates.AuthorityFile, AdminFiles.Certificate, AdminFiles.Key);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(
            _controllers.Append(_server).OfType<ProcessRunner>().Select(runner => runner.DisposeAsync().AsTask())
        );
        if (_options.Etcd is null)
        {
            await Etcd.DisposeAsync();
        }

        if (_http.IsValueCreated)
        {
            _http.Value.Dispose();
        }

        Certificates.Dispose();
        _folder.Dispose();
        _subnet.Dispose();
    }

    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        var run = _folder.SubFolder("server");
        var flags = ControlPlaneFlags.ApiServer(_options, Address, run, Certificates, Etcd);
        _server = new ProcessRunner(Version.Binary("kube-apiserver"), flags, run);
        await _server.StartAsync(cancellationToken);
        await AwaitReadyAsync(cancellationToken);
        if (_options.Controllers.Count > 0)
        {
            await BeginControllersAsync(cancellationToken);
        }
    }

    private async Task BeginControllersAsync(CancellationToken cancellationToken)
    {
        var run = _folder.SubFolder("controllers");
        var user = this.KubeconfigOf("system:kube-controller-manager", "system:masters");
        var flags = ControlPlaneFlags.ControllerManager(_options, _subnet.Address(2), run, user, Certificates);
        var controllers = new ProcessRunner(Version.Binary("kube-controller-manager"), flags, run);
        _controllers.Add(controllers);
        await controllers.StartAsync(cancellationToken);
        await AwaitAsync(
            "pods can be made",
            controllers,
            token => this.HasTokenAsync("default", token),
            cancellationToken
        );
    }

    private Task AwaitReadyAsync(CancellationToken cancellationToken) =>
        AwaitAsync("the API server is ready", _server, IsReadyAsync, cancellationToken);

    private static async Task AwaitAsync(
        string what,
        ProcessRunner program,
        Func<CancellationToken, Task<bool>> condition,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await Waiting.UntilAsync(what, Waiting.WaitTimeout, condition, cancellationToken);
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException(
                $"{late.Message}; its log ends: {await program.LogAsync(cancellationToken)}",
                late
            );
        }
    }

    private async Task<bool> IsReadyAsync(CancellationToken cancellationToken)
    {
        if (_server.HasEnded)
        {
            throw new InvalidOperationException($"the API server ended: {await _server.LogAsync(cancellationToken)}");
        }

        try
        {
            // why: the server reports ready shortly before it creates this namespace
            return await AnswersAsync("/readyz") && await AnswersAsync("/api/v1/namespaces/default");
        }
        catch (HttpRequestException)
        {
            return false;
        }

        async Task<bool> AnswersAsync(string path)
        {
            using var answer = await Http.GetAsync(new Uri(path, UriKind.Relative), cancellationToken);
            return answer.StatusCode == HttpStatusCode.OK;
        }
    }
}
