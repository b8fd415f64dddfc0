using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Lets only one member bootstrap the cluster. The others lose their position, so that Galera sends them its data when they join.</summary>
internal static class GaleraRecovery
{
    // With a saved view, a member would wait for all former members.
    private const string WriteState = """
        set -e; umask 007
        rm -f gvwstate.dat galera.cache
        printf '# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   -1\nsafe_to_bootstrap: %s\n' "$1" "$2" >grastate.dat
        """;

    public static async Task<RecoveredDatabase> RunAsync(StagedDatabase database, CancellationToken cancellationToken)
    {
        var plan = database.Plan;
        if (database.All.Count < plan.Servers.Count && !plan.IsClone)
        {
            throw new RecoveryException("other members of its cluster keep their data");
        }

        var chosen = Choose(plan.Servers);
        foreach (var server in database.All)
        {
            string[] state = server.Plan == chosen ? [chosen.Fact(MemberFacts.Galera)!, "1"] : [$"{Guid.Empty}", "0"];
            await server.RunAsync(WriteState, state, cancellationToken);
        }

        var others = plan.Servers.Count > 1 ? ", and the others get its data when they join" : "";
        return new($"{chosen.Claim} is safe to bootstrap{others}") { Steps = [.. StepsOf(plan, chosen)] };
    }

    private static PlannedServer Choose(IReadOnlyList<PlannedServer> servers)
    {
        var peers = servers.Where(server => server.Member.Role == MemberRole.Peer).ToList();
        var running = peers.FindAll(server =>
            server.Has(MemberFacts.Copy) || server.Database.Consistency != Consistency.Unchanged
        );

        // A cluster that was made from a copy of another has the same UUID.
        if (running.Select(server => server.Fact(MemberFacts.GaleraView)).OfType<string>().Distinct().Count() > 1)
        {
            throw new RecoveryException("its members had different views, and may belong to several clusters");
        }

        if (running.Count > 0)
        {
            return running[0];
        }

        return peers.FindAll(server => server.Has(MemberFacts.SafeToBootstrap)) is [var last]
            ? last
            : throw new RecoveryException("Dr cannot determine which member has the newest data");
    }

    private static IEnumerable<ManualStep> StepsOf(PlannedDatabase plan, PlannedServer chosen)
    {
        if (plan.Servers.Any(server => string.CompareOrdinal(server.Name, chosen.Name) < 0))
        {
            yield return new(
                $"must bootstrap from {chosen.Claim}, which is not its first member",
                "start that member first, with `--wsrep-new-cluster`. With Bitnami's chart, set galera.bootstrap.forceBootstrap, galera.bootstrap.bootstrapFromNode and podManagementPolicy=Parallel"
            );
        }

        if (
            !plan.IsClone
            && int.TryParse(chosen.Fact(MemberFacts.GaleraSize), null, out var size)
            && size > plan.Servers.Count
        )
        {
            yield return new($"had {size} members, of which the point has {plan.Servers.Count}", ManualSteps.Bootstrap);
        }

        if (plan.Servers.Any(server => server.Member.Followers > 0 || server.Has(MemberFacts.Obstacle)))
        {
            yield return new(
                "also uses asynchronous replication, which Dr does not set back with Galera",
                ManualSteps.SetUpReplicas(plan)
            );
        }
    }
}
