using Dr.Modules.Restores;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;
using Dr.Sources.Etcd.Recovery;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>
/// A restored cluster that the tests of a class use one at a time. If a test leaves anything other than five serving members on unclaimed
/// hosts, the next test gets a new cluster.
/// </summary>
public sealed class LivingFixture(EtcdSourceFixture source) : IAsyncDisposable
{
    private RestoreFixture? _fixture;

    internal async Task<RestoreFixture> GetAsync(CancellationToken cancellationToken)
    {
        if (_fixture is { } used && await IsWholeAsync(used, cancellationToken))
        {
            // why: what one test has accepted, or configured about old members, must not affect the next
            used.Configure("");
            used.Configure(setup => setup with { Kind = RestoreKind.Rebuild });
            used.OnEvent = _ => { };
            return used;
        }

        await DisposeAsync();
        _fixture = new RestoreFixture(EtcdVersion.V35);
        await _fixture.RunAsync(new RestoreSource.FromFile(source.File35), cancellationToken);
        return _fixture;
    }

    public async ValueTask DisposeAsync()
    {
        if (_fixture is { } fixture)
        {
            _fixture = null;
            await fixture.DisposeAsync();
        }
    }

    private static async Task<bool> IsWholeAsync(RestoreFixture fixture, CancellationToken cancellationToken)
    {
        var etcd = fixture.Inventory.RequiredEtcd;
        var statuses = await Task.WhenAll(
            etcd.Members.Select(member =>
                EtcdConnections.FindStatusAsync(member.ClientUrl, etcd, TimeProvider.System, cancellationToken)
            )
        );
        if (
            statuses.Any(status => status is null or { Leader: 0 })
            || fixture.Inventory.Hosts.Any(host => File.Exists(HostSteps.ClaimFile(host)))
        )
        {
            return false;
        }

        // why: a member that was added but never started does not serve, and would block the next test
        using var client = fixture.Connect(0);
        return (await client.ListMembersAsync(cancellationToken)).Members.Count == etcd.Members.Count;
    }
}
