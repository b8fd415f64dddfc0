using Dr.Sources.Etcd.Client.Wire;
using Grpc.Core;
using Grpc.Net.Client;
using ClusterClient = Dr.Sources.Etcd.Client.Wire.Cluster.ClusterClient;

namespace Dr.Sources.Etcd.Client;

/// <summary>
/// A direct connection to one member: responses are always that member's own view. Every request has a deadline, and every failure is
/// an <see cref="EtcdException"/> that names the member and the request. Safe for concurrent use.
/// </summary>
internal sealed class EtcdMember : IDisposable
{
    private const int MaxHandshakes = 6;

    private readonly EtcdTransport _transport;
    private readonly GrpcChannel _channel;
    private readonly EtcdToken _token;
    private readonly EtcdCalls _calls;
    private readonly KV.KVClient _kv;
    private readonly Watch.WatchClient _watch;
    private readonly ClusterClient _cluster;
    private readonly Maintenance.MaintenanceClient _maintenance;
    private readonly Auth.AuthClient _auth;

    /// <exception cref="Dr.Errors.DrException">A PEM file cannot be used.</exception>
    public EtcdMember(Uri endpoint, EtcdConnectionOptions options, TimeProvider clock)
    {
        _transport = new EtcdTransport(endpoint, options, clock);
        _channel = GrpcChannel.ForAddress(
            _transport.Address,
            new GrpcChannelOptions { HttpClient = _transport.Http, MaxReceiveMessageSize = null }
        );
        _kv = new KV.KVClient(_channel);
        _watch = new Watch.WatchClient(_channel);
        _cluster = new ClusterClient(_channel);
        _maintenance = new Maintenance.MaintenanceClient(_channel);
        _auth = new Auth.AuthClient(_channel);
        _token = new EtcdToken(_auth, options.User, options.CallTimeout, clock);
        _calls = new EtcdCalls(_transport, _token, options.CallTimeout, clock);
        Http = new EtcdHttp(_transport, options.CallTimeout);
    }

    public Uri Endpoint => _transport.Endpoint;

    /// <summary>The member's plain HTTP endpoints: metrics and the v2 API.</summary>
    public EtcdHttp Http { get; }

    public Task<MemberListResponse> ListMembersAsync(CancellationToken cancellationToken) =>
        _calls.AskOpenlyAsync("list the members", _cluster.MemberListAsync, new MemberListRequest(), cancellationToken);

    /// <summary>Adds a learner, which does not vote or count toward quorum until it is promoted. Needs quorum.</summary>
    public Task<MemberAddResponse> AddLearnerAsync(Uri peerUrl, CancellationToken cancellationToken)
    {
        var request = new MemberAddRequest { IsLearner = true };
        request.PeerURLs.Add(peerUrl.GetLeftPart(UriPartial.Authority));
        return _calls.AskAsync("add a member", _cluster.MemberAddAsync, request, cancellationToken);
    }

    /// <summary>Needs quorum.</summary>
    public Task<MemberRemoveResponse> RemoveMemberAsync(ulong id, CancellationToken cancellationToken) =>
        _calls.AskAsync(
            "remove a member",
            _cluster.MemberRemoveAsync,
            new MemberRemoveRequest { ID = id },
            cancellationToken
        );

    /// <summary>Promotes a learner. Fails with <see cref="EtcdErrorKind.LearnerBehind"/> until it has caught up.</summary>
    public Task<MemberPromoteResponse> PromoteAsync(ulong id, CancellationToken cancellationToken) =>
        _calls.AskAsync(
            "promote a member",
            _cluster.MemberPromoteAsync,
            new MemberPromoteRequest { ID = id },
            cancellationToken
        );

    public async Task<StatusResponse> GetStatusAsync(CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var handshakes = _transport.Handshakes;
            try
            {
                return await _calls.AskOpenlyAsync(
                    "read the status",
                    _maintenance.StatusAsync,
                    new StatusRequest(),
                    cancellationToken
                );
            }
            catch (EtcdException exception)
                when (exception.Kind == EtcdErrorKind.Unreachable
                    && _transport.Handshakes > handshakes
                    && attempt < MaxHandshakes
                )
            {
                // A member that rejects the client certificate closes the connection, and its TLS alert is sometimes lost.
            }
        }
    }

    /// <summary>The cluster's alarms. Needs quorum.</summary>
    public Task<AlarmResponse> ListAlarmsAsync(CancellationToken cancellationToken) =>
        _calls.AskAsync("list the alarms", _maintenance.AlarmAsync, new AlarmRequest(), cancellationToken);

    /// <param name="revision">The last revision that the hash covers; 0: all.</param>
    /// <param name="timeout">Hashing reads the whole keyspace, so scale this with its size.</param>
    /// <param name="cancellationToken">Stops the wait; the member continues hashing.</param>
    public async Task<HashKVResponse> HashKvAsync(long revision, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync(revision);
        }
        catch (EtcdException exception) when (exception.Kind == EtcdErrorKind.Compacted)
        {
            // etcd 3.4 rejects the revision that it was compacted to. If that is the current revision, revision 0 is equivalent.
            var status = await GetStatusAsync(cancellationToken);
            if (
                status.Header.Revision == revision
                && await AskAsync(0) is var current
                && current.Header.Revision == revision
            )
            {
                return current;
            }

            throw;
        }

        Task<HashKVResponse> AskAsync(long at) =>
            _calls.AskAsync(
                "hash the keyspace",
                _maintenance.HashKVAsync,
                new HashKVRequest { Revision = at },
                cancellationToken,
                timeout
            );
    }

    public Task<DefragmentResponse> DefragmentAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        _calls.AskAsync(
            "defragment the database",
            _maintenance.DefragmentAsync,
            new DefragmentRequest(),
            cancellationToken,
            timeout
        );

    public Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken) =>
        _calls.AskAsync("read keys", _kv.RangeAsync, request, cancellationToken);

    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken) =>
        _calls.AskAsync("write a key", _kv.PutAsync, request, cancellationToken);

    public Task<DeleteRangeResponse> DeleteAsync(DeleteRangeRequest request, CancellationToken cancellationToken) =>
        _calls.AskAsync("delete keys", _kv.DeleteRangeAsync, request, cancellationToken);

    public Task<TxnResponse> TransactAsync(TxnRequest request, CancellationToken cancellationToken) =>
        _calls.AskAsync("run a transaction", _kv.TxnAsync, request, cancellationToken);

    public Task<CompactionResponse> CompactAsync(long revision, CancellationToken cancellationToken) =>
        _calls.AskAsync(
            "compact the keyspace",
            _kv.CompactAsync,
            new CompactionRequest { Revision = revision, Physical = true },
            cancellationToken
        );

    /// <summary>Whether authentication is on; null if unknown (no quorum, or no permission).</summary>
    public async Task<bool?> IsAuthEnabledAsync(CancellationToken cancellationToken)
    {
        try
        {
            var status = await _calls.AskAsync(
                "ask whether authentication is on",
                _auth.AuthStatusAsync,
                new AuthStatusRequest(),
                cancellationToken
            );
            return status.Enabled;
        }
        catch (EtcdException e) when (e.Kind == EtcdErrorKind.Unimplemented)
        {
            return _token.IsEnabled ?? await ProbeAuthAsync(cancellationToken);
        }
        catch (EtcdException)
        {
            // This request fails without quorum. If a user is configured, the token request has already shown the answer.
            return _token.IsEnabled;
        }
    }

    // 3.4 has no such request, but a login fails with a distinct error when authentication is off.
    private async Task<bool?> ProbeAuthAsync(CancellationToken cancellationToken)
    {
        const string Question = "ask whether authentication is on";
        try
        {
            var anonymous = new AuthenticateRequest();
            await _transport.GuardAsync(
                Question,
                () => _auth.AuthenticateAsync(anonymous, _calls.Options(null, null, cancellationToken)).ResponseAsync,
                cancellationToken
            );
            return null;
        }
        catch (EtcdException e)
        {
            return e.Kind switch
            {
                EtcdErrorKind.AuthDisabled => false,
                EtcdErrorKind.WrongPassword or EtcdErrorKind.PermissionDenied => true,
                _ => null,
            };
        }
    }

    /// <summary>The time to live that a lease was granted; 0 in the response if the lease is gone.</summary>
    public Task<LeaseTimeToLiveResponse> ReadLeaseAsync(long id, CancellationToken cancellationToken) =>
        _calls.AskAsync(
            "read a lease",
            new Wire.Lease.LeaseClient(_channel).LeaseTimeToLiveAsync,
            new LeaseTimeToLiveRequest { ID = id },
            cancellationToken
        );

    /// <summary>The first answer says whether the watch was created or refused.</summary>
    public IAsyncEnumerable<WatchResponse> WatchAsync(WatchCreateRequest create, CancellationToken cancellationToken) =>
        WatchAsync(create, requiresLeader: false, cancellationToken);

    /// <param name="requiresLeader">The member ends the watch when it has had no leader for three election timeouts.</param>
    public async IAsyncEnumerable<WatchResponse> WatchAsync(
        WatchCreateRequest create,
        bool requiresLeader,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        Metadata headers = [.. await _calls.TokenAsync("watch keys", cancellationToken) ?? []];
        if (requiresLeader)
        {
            headers.Add("hasleader", "true");
        }

        using var call = _watch.Watch(headers, cancellationToken: cancellationToken);
        await call.RequestStream.WriteAsync(new WatchRequest { CreateRequest = create }, cancellationToken);
        while (
            await _transport.GuardAsync(
                "watch keys",
                () => call.ResponseStream.MoveNext(cancellationToken),
                cancellationToken
            )
        )
        {
            yield return call.ResponseStream.Current;
        }
    }

    /// <summary>Opens a snapshot stream, without a deadline. The caller must check its length, final status and digest.</summary>
    public Task<SnapshotCall> OpenSnapshotAsync(CancellationToken cancellationToken) =>
        _calls.SignedInAsync(
            SnapshotCall.Question,
            token => SnapshotCall.OpenAsync(_transport, token, cancellationToken),
            cancellationToken
        );

    public void Dispose()
    {
        _channel.Dispose();
        _transport.Dispose();
        _token.Dispose();
    }
}
