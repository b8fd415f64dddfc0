using Dr.Errors;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.Application.Tests.Planning;

public sealed class MemberPlannerTests
{
    private static readonly EtcdToolFacts s_tools = new("3.5.16", "/usr/bin/etcd", "/usr/bin/etcdutl", true);

    [Fact]
    public void All_dead_members_are_removed_first_and_then_added_one_at_a_time()
    {
        var steps = Add(Living(serving: 3), ["etcd-4", "etcd-5"]).Steps.Select(step => step.Id).ToList();

        Assert.Equal(
            [
                "member/preflight",
                "etcd/claim",
                "member/fence@host-4",
                "member/fence@host-5",
                "member/remove@host-4",
                "member/remove@host-5",
                "member/add@host-4",
                "member/start@host-4",
                "member/promote@host-4",
                "member/add@host-5",
                "member/start@host-5",
                "member/promote@host-5",
                "member/verify",
                "hosts/release",
            ],
            steps
        );
    }

    [Theory]
    [InlineData(2, 2)]
    [InlineData(1, 1)]
    [InlineData(0, 4)]
    public void Without_a_majority_of_the_others_nothing_is_planned(int serving, int silent)
    {
        var refused = Assert.Throws<DrException>(() => Add(Living(serving, [.. Silent(silent)]), ["etcd-5"]));

        Assert.Contains("--from-survivors", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void Running_members_are_not_replaced_together_if_their_removal_would_lose_the_quorum()
    {
        var living = Living(serving: 1) with
        {
            Answering = ["etcd-4"],
            OldIds = new Dictionary<string, string> { ["etcd-4"] = "a4", ["etcd-5"] = "a5" },
        };

        var refused = Assert.Throws<DrException>(() => Add(living, ["etcd-4", "etcd-5"]));

        Assert.Contains("1 other members are serving, and 2 must agree", refused.Message, StringComparison.Ordinal);
        Assert.Contains("one at a time", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_dead_member_has_to_be_named_too()
    {
        var refused = Assert.Throws<DrException>(() => Add(Living(3, "etcd-2"), ["etcd-5"]));

        Assert.Contains("dr-restore replace etcd-5 etcd-2", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_missing_from_the_inventory_gets_a_hint_to_rename_the_new_machine_and_no_command()
    {
        var refused = Assert.Throws<DrException>(() => Add(Living(3, "infra-2"), ["etcd-5"]));

        Assert.Contains("call it infra-2 there", refused.Hint, StringComparison.Ordinal);
        Assert.DoesNotContain("dr-restore replace", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_learner_that_would_block_etcd_is_named_before_anything_is_removed()
    {
        var refused = Assert.Throws<DrException>(() =>
            Add(Living(serving: 4) with { Learners = ["00000000000000bb"] }, ["etcd-5"])
        );

        Assert.Contains("etcdctl member remove 00000000000000bb", refused.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void The_quota_matches_that_of_the_other_members()
    {
        var plan = Add(Living(serving: 4), ["etcd-5"]);

        Assert.Equal(8L << 30, plan.RequiredMember.QuotaBytes);
    }

    [Fact]
    public void A_machine_without_a_member_is_not_claimed_since_it_may_be_dead_too()
    {
        var plan = Add(Living(serving: 4), ["etcd-5"]);
        var worker = new HostEntry("worker-7", "10.0.0.7", HostEntry.OverSsh, "/var/lib/dr");

        var claimed = (
            plan with
            {
                Inventory = plan.Inventory with { Hosts = [worker, .. plan.Inventory.Hosts] },
            }
        ).Hosts;

        Assert.Equal(plan.Inventory.Hosts, claimed);
    }

    private static RestorePlan Add(LivingCluster living, IReadOnlyList<string> names)
    {
        var plan = RestorePlan.Begin(
            RunId.Parse("run-20261122T031000Z-000001"),
            new RestoreOrigin(Replaced: string.Join(',', names)),
            Plans.Inventory(),
            Plans.Now
        );
        var members = names.Select(plan.Inventory.RequiredEtcd.Required).ToList();
        return MemberPlanner.Add(plan, members, living, members.ToDictionary(member => member.Host, _ => s_tools));
    }

    private static LivingCluster Living(int serving, params string[] silent) =>
        new(
            Plans.Source with
            {
                QuotaBytes = 8L << 30,
            },
            serving,
            silent,
            [],
            new Dictionary<string, string> { ["etcd-5"] = "00000000000000aa" }
        );

    private static IEnumerable<string> Silent(int count) =>
        Enumerable.Range(1, count).Select(number => $"etcd-{number}");
}
