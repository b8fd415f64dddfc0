using Dr.Findings;
using Dr.Segments;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Etcd.Client;

namespace Dr.Sources.Etcd.Changes;

/// <summary>Follows etcd through the first member that has quorum.</summary>
internal sealed class EtcdFeed(EtcdOptions options, TimeProvider clock) : IChangeFeed
{
    public async Task<Finding?> CheckAsync(CancellationToken cancellationToken)
    {
        using var member = await ConnectAsync(cancellationToken);
        return null;
    }

    public async Task FollowAsync(SegmentWriter writer, TimeSpan every, CancellationToken cancellationToken)
    {
        using var member = await ConnectAsync(cancellationToken);
        await using var inbox = new WatchInbox(member, writer.Position.Offset + 1, clock);
        await new WatchSession(member, inbox, writer, clock).RunAsync(every, cancellationToken);
    }

    private async Task<EtcdMember> ConnectAsync(CancellationToken cancellationToken)
    {
        options.RefuseOpenSecrets();
        var endpoints = options.Connection.Endpoints;
        for (var index = 0; ; index++)
        {
            var member = new EtcdMember(endpoints[index], options.Connection, clock);
            try
            {
                await WatchSession.ReadHeaderAsync(member, cancellationToken);
                return member;
            }
            catch (Exception exception)
            {
                member.Dispose();
                if (exception is not EtcdException || index == endpoints.Count - 1)
                {
                    throw;
                }
            }
        }
    }
}
