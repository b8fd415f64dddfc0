using Dr.Sources.Volumes.Engines.MySql;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Tests.Replication;

public sealed class MySqlTopologyTests
{
    private const string Header =
        "channel Master_Host\tMaster_Port\tMaster_Server_Id\tSlave_IO_Running\tSlave_SQL_Running\tSeconds_Behind_Master";

    [Theory]
    [InlineData("a", "shop/a-0", false)]
    [InlineData("b-0.b", "shop/b-0", false)]
    [InlineData("b.shop.svc.cluster.local", "shop/b-0", true)]
    [InlineData("b-0.b-internal.shop.svc", "shop/b-0", true)]
    [InlineData("b.other", null, true)]
    [InlineData("b-0.b.other.svc", null, true)]
    [InlineData("b.shop.example.com", null, true)]
    [InlineData("writer", null, false)]
    public void A_server_id_does_not_identify_a_primary(string host, string? expected, bool isAbsolute)
    {
        var replica = Replica("c-0", host);

        Assert.Equal(expected, replica.FindSource(replica.Channels[0], [Server("a-0"), Server("b-0")])?.Claim);
        Assert.Equal(isAbsolute, replica.HasAbsoluteAddress);
    }

    [Fact]
    public void A_chain_is_one_database_that_is_copied_from_its_end()
    {
        var chain = Topologies(Server("a-0"), Replica("b-0", "a"), Replica("c-0", "b"));

        Assert.Equal([(0, true), (1, true), (2, false)], chain.Select(place => (place.Depth, place.NeedsLogs)));
        Assert.Single(chain.DistinctBy(place => place.ToMember([]).Group));
    }

    [Fact]
    public void A_circle_and_an_unknown_primary_are_obstacles() =>
        Assert.All(
            Topologies(Replica("a-0", "b"), Replica("b-0", "a"), Replica("c-0", "far")),
            place => Assert.Contains(MemberFacts.Obstacle, place.ToMember([]).Facts!)
        );

    [Theory]
    [InlineData("a", "Yes\tYes\t0", null)]
    [InlineData("a", "Connecting\tYes\tNULL", "shop/b-0 is not connected to its primary (Last_IO_Errno 0)")]
    [InlineData("a", "Yes\tNo\tNULL", "shop/b-0 does not apply the log of its primary (Last_SQL_Errno 0)")]
    [InlineData("a", "Yes\tYes\t60", "shop/b-0 is 60 seconds behind its primary")]
    [InlineData("a.original", "Yes\tYes\t0", "shop/b-0 follows a server that is not one of the restored members")]
    public void A_replica_must_follow_the_restored_primary(string host, string status, string? expected) =>
        Assert.Equal(expected, FindProblem(Server("a-0", "follower b:40000"), Replica("b-0", host, status)));

    [Theory]
    [InlineData("Primary", "Synced", "a,,b", null)]
    [InlineData("Primary", "Synced", "a", "shop/a-0 is in a cluster of size 1 instead of 2")]
    [InlineData("Primary", "Joined", "a,b", "shop/a-0 is not synced")]
    [InlineData("non-Primary", "Initialized", "a,b", "shop/a-0 is not in a primary component")]
    public void Galera_members_must_form_one_cluster(string component, string state, string members, string? expected)
    {
        string[] status =
        [
            "wsrep_cluster_state_uuid 1",
            $"wsrep_cluster_status {component}",
            $"wsrep_local_state_comment {state}",
            $"wsrep_incoming_addresses {members}",
        ];

        Assert.Equal(expected, FindProblem(Server("a-0", status), Server("a-1", status)));
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("3e11fa47", "may join the replication group of its original")]
    public void A_clone_of_a_replication_group_stays_stopped(string group, string? expected) =>
        Assert.Equal(
            expected,
            ManualSteps.BeforeCloneStarts(PlanOf(Server("a-0", $"group_replication_group_name {group}")))?.Problem
        );

    private static string? FindProblem(params ReplicationState[] servers) =>
        ReplicationHealth.FindProblem(new(PlanOf(servers), [], null, false), servers);

    private static PlannedDatabase PlanOf(params ReplicationState[] servers)
    {
        var stored = new SnapshotDatabase("MariaDB", "", Consistency.Database)
        {
            Member = Topologies(servers)[0].ToMember([]),
        };
        return new([new(servers[0].Claim, servers[0].Claim, stored)]);
    }

    private static List<Topology> Topologies(params ReplicationState[] servers) =>
        [.. servers.Select(server => new Topology(server, servers))];

    private static ReplicationState Replica(string pod, string host, string status = "Yes\tYes\t0") =>
        Server(pod, Header, $"channel {host}\t3306\t1\t{status}");

    private static ReplicationState Server(string pod, params string[] lines)
    {
        string[] all = [$"hostname {pod}", "server_id 1", "port 3306", .. lines];
        return new($"shop/{pod}", all.Select(line => line.Split(' ', 2)).ToLookup(row => row[0], row => row[1]));
    }
}
