using System.Globalization;

namespace Dr.Testing.Servers;

/// <summary>
/// Real etcd members (five by default, numbered from 0) that run as child processes, each on its own loopback address. The cluster is ready
/// when every member serves a linearizable read. Disposal stops the members and deletes their data.
/// </summary>
public sealed class EtcdCluster : IAsyncDisposable
{
    public const string RootUser = "root";
    private readonly List<EtcdMember> _members = [];
    private readonly List<ProcessRunner> _runners = [];
    private readonly EtcdMemberFactory _factory;
    private readonly TestFolder _folder;
    private readonly LoopbackSubnet _subnet;

    private EtcdCluster(EtcdClusterOptions options, EtcdMemberFactory factory, TestFolder folder, LoopbackSubnet subnet)
    {
        Options = options;
        _factory = factory;
        _folder = folder;
        _subnet = subnet;
        PasswordFile = options.Authentication ? folder.File("password") : null;
        Gateway = new EtcdGateway(this);
    }

    public EtcdClusterOptions Options { get; }

    public IReadOnlyList<EtcdMember> Members => _members;

    /// <summary>The members' client addresses, in their order.</summary>
    public IReadOnlyList<string> Endpoints => [.. _members.Select(member => member.Endpoint)];

    /// <summary>The TLS files that a client needs, or null if the cluster does not use TLS.</summary>
    public TestCertificates? Certificates => _factory.Certificates;

    public string? User => Options.Authentication ? RootUser : null;

    public string? PasswordFile { get; }

    /// <summary>Reads and writes without Dr's client.</summary>
    public EtcdGateway Gateway { get; }

    public static async Task<EtcdCluster> StartAsync(
        EtcdClusterOptions options,
        CancellationToken cancellationToken = default
    )
    {
        var folder = TestFolder.Create("etcd");
        var subnet = LoopbackSubnet.Claim();
        var cluster = new EtcdCluster(options, new EtcdMemberFactory(options, folder, subnet), folder, subnet);
        try
        {
            await cluster.BeginAsync(cancellationToken);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Stops a member gracefully.</summary>
    public Task StopMemberAsync(int index, CancellationToken cancellationToken = default) =>
        _runners[index].StopAsync(cancellationToken);

    /// <summary>Kills a member.</summary>
    public Task KillMemberAsync(int index, CancellationToken cancellationToken = default) =>
        _runners[index].KillAsync(cancellationToken);

    /// <summary>
    /// Destroys all members. Their addresses stay reserved until the cluster is disposed, so no other server responds there.
    /// </summary>
    public Task DestroyAsync(CancellationToken cancellationToken = default) =>
        Task.WhenAll(_runners.Select(runner => runner.KillAsync(cancellationToken)));

    /// <summary>Freezes a member. Its connections stay open but it does not respond, and the other members continue without it.</summary>
    public Task PauseMemberAsync(int index, CancellationToken cancellationToken = default) =>
        _runners[index].PauseAsync(cancellationToken);

    /// <summary>Resumes a paused member and waits until it is healthy.</summary>
    public async Task UnpauseMemberAsync(int index, CancellationToken cancellationToken = default)
    {
        await _runners[index].UnpauseAsync(cancellationToken);
        await AwaitHealthAsync(index, cancellationToken);
    }

    /// <summary>Starts a stopped member on its existing data and, by default, waits until it is healthy.</summary>
    public async Task StartMemberAsync(
        int index,
        bool awaitHealth = true,
        CancellationToken cancellationToken = default
    )
    {
        await _runners[index].StartAsync(cancellationToken);
        if (awaitHealth)
        {
            await AwaitHealthAsync(index, cancellationToken);
        }
    }

    /// <summary>Adds a learner as the last of <see cref="Members"/>, starts it, and waits until it serves its status.</summary>
    public async Task<EtcdMember> AddLearnerAsync(CancellationToken cancellationToken = default)
    {
        var learner = _factory.Member(_members.Count);
        string[] add = ["member", "add", learner.Name, "--learner", $"--peer-urls={learner.PeerUrl}"];
        // why: members refuse membership changes until they have been connected to each other for five seconds
        await Waiting.UntilAsync(
            $"the members accept {learner.Name}",
            Waiting.WaitTimeout,
            async token => (await ExecAsync(add, token)).ExitCode == 0,
            cancellationToken
        );
        var runner = _factory.Runner(learner, [.. _members, learner], "existing");
        _members.Add(learner);
        _runners.Add(runner);
        await runner.StartAsync(cancellationToken);
        await Waiting.UntilAsync(
            $"learner {learner.Name} serves",
            Waiting.WaitTimeout,
            async token => (await ExecOnAsync(learner, ["endpoint", "status"], token)).ExitCode == 0,
            cancellationToken
        );
        return learner;
    }

    /// <summary>Raises the alarm that a member raises when its quota is exhausted.</summary>
    public async Task RaiseNoSpaceAlarmAsync(int index, CancellationToken cancellationToken = default)
    {
        var status = await Gateway.StatusAsync(_members[index], cancellationToken);
        await Gateway.AlarmAsync((string)status["header"]!["member_id"]!, "NOSPACE", cancellationToken);
    }

    /// <summary>
    /// Raises the alarm that members raise when their data differs and the corrupt member is unknown. It names no member.
    /// </summary>
    public Task RaiseCorruptAlarmAsync(CancellationToken cancellationToken = default) =>
        Gateway.AlarmAsync("0", "CORRUPT", cancellationToken);

    public async Task DisarmAlarmsAsync(CancellationToken cancellationToken = default) =>
        (await ExecAsync(["alarm", "disarm"], cancellationToken)).Succeeded();

    /// <summary>Stock <c>etcdctl</c> of the cluster's version with all endpoints and credentials.</summary>
    public Task<ToolResult> ExecAsync(IEnumerable<string> arguments, CancellationToken cancellationToken = default) =>
        EtcdctlAsync(string.Join(',', Endpoints), arguments, cancellationToken);

    /// <summary>Runs stock <c>etcdctl</c> against one member only.</summary>
    public Task<ToolResult> ExecOnAsync(
        EtcdMember member,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken = default
    ) => EtcdctlAsync(member.Endpoint, arguments, cancellationToken);

    /// <summary>Whether a member responds and has a leader.</summary>
    public Task<bool> AnswersAsync(int index, CancellationToken cancellationToken = default) =>
        Gateway.IsHealthyAsync(_members[index], cancellationToken);

    /// <summary>The last lines of a member's log.</summary>
    public Task<string> LogAsync(int index, CancellationToken cancellationToken = default) =>
        _runners[index].LogAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_runners.Select(runner => runner.DisposeAsync().AsTask()));
        _folder.Dispose();
        _subnet.Dispose();
        Gateway.Dispose();
    }

    private async Task BeginAsync(CancellationToken cancellationToken)
    {
        _members.AddRange(Enumerable.Range(0, Options.Members).Select(_factory.Member));
        _runners.AddRange(_members.Select(member => _factory.Runner(member, _members, "new")));
        await Task.WhenAll(_runners.Select(runner => runner.StartAsync(cancellationToken)));
        await Task.WhenAll(
            Enumerable.Range(0, _members.Count).Select(index => AwaitHealthAsync(index, cancellationToken))
        );
        foreach (var member in _members)
        {
            await Waiting.UntilAsync(
                $"{member.Name} lists the addresses of all members",
                Waiting.WaitTimeout,
                token => Gateway.KnowsAllAsync(member, token),
                cancellationToken
            );
        }
        if (PasswordFile is not null)
        {
            var password = $"pw-{_subnet.Address(1)}-{ProcessIdentity.Current}";
            await File.WriteAllTextAsync(PasswordFile, password + "\n", cancellationToken);
            await Gateway.EnableAuthenticationAsync(RootUser, password, cancellationToken);
        }
    }

    private async Task AwaitHealthAsync(int index, CancellationToken cancellationToken)
    {
        try
        {
            await Waiting.UntilAsync(
                $"{_members[index].Name} is healthy",
                Waiting.WaitTimeout,
                token => Gateway.IsHealthyAsync(_members[index], token),
                cancellationToken
            );
        }
        catch (TimeoutException notReady)
        {
            throw new TimeoutException(
                $"{notReady.Message}; its log ends: {await LogAsync(index, cancellationToken)}",
                notReady
            );
        }
    }

    private async Task<ToolResult> EtcdctlAsync(
        string endpoints,
        IEnumerable<string> arguments,
        CancellationToken cancellationToken
    )
    {
        List<string> all = [$"--endpoints={endpoints}"];
        if (Certificates is { } files)
        {
            all.AddRange([
                $"--cacert={files.AuthorityFile}",
                $"--cert={files.CertificateFile}",
                $"--key={files.KeyFile}",
            ]);
        }

        var environment = new Dictionary<string, string> { ["ETCDCTL_API"] = "3" };
        if (PasswordFile is not null)
        {
            var password = (await File.ReadAllTextAsync(PasswordFile, cancellationToken)).Trim();
            environment["ETCDCTL_USER"] = string.Create(CultureInfo.InvariantCulture, $"{RootUser}:{password}");
        }

        return await StockTools.RunAsync(
            StockTools.Etcdctl(Options.Version),
            all.Concat(arguments),
            environment: environment,
            cancellationToken: cancellationToken
        );
    }
}
