using Dr.Infrastructure.KeyMaterial;
using Dr.Sources.Etcd.Client.Wire;
using Google.Protobuf;

namespace Dr.Sources.Etcd.Client;

/// <summary>The members of a cluster, as one of them lists them.</summary>
public static class EtcdMembership
{
    /// <exception cref="EtcdException">That member does not answer, or has no quorum.</exception>
    public static async Task<IReadOnlyList<ListedMember>> ListAsync(
        Uri endpoint,
        ClientCredentials credentials,
        TimeProvider clock,
        CancellationToken cancellationToken
    )
    {
        using var member = new EtcdMember(endpoint, new() { Endpoints = [endpoint], Credentials = credentials }, clock);
        // A read that is not serializable needs a quorum.
        await member.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("health") }, cancellationToken);
        var list = await member.ListMembersAsync(cancellationToken);
        return
        [
            .. list.Members.Select(listed => new ListedMember(
                listed.ID,
                listed.Name,
                listed.IsLearner,
                listed.ID == list.Header.MemberId
            )),
        ];
    }
}

/// <param name="IsAsked">It is the member that gave the list.</param>
public sealed record ListedMember(ulong Id, string Name, bool IsLearner, bool IsAsked);
