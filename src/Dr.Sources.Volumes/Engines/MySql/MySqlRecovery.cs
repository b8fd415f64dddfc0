using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Engines.MySql;

/// <summary>Makes the restored members of a MariaDB or MySQL database replicate again. It never copies the data of one over another.</summary>
internal sealed class MySqlRecovery : IServerRecovery
{
    public static string FindTables { get; } = EmbeddedScript.Read(typeof(MySqlRecovery), "find-tables.sh");

    public Task<DatabaseMember?> IdentifyAsync(StoredDirectory data, CancellationToken cancellationToken) =>
        StoredMember.IdentifyAsync(data, cancellationToken);

    public async Task<RecoveredDatabase> RecoverAsync(StagedDatabase database, CancellationToken cancellationToken)
    {
        var recovered = database.Plan.First.Has(MemberFacts.Galera)
            ? await GaleraRecovery.RunAsync(database, cancellationToken)
            : await new ReplicaRecovery(database).RunAsync(cancellationToken);
        try
        {
            return recovered with { Traits = new(await database.First.RunAsync(FindTables, [], cancellationToken)) };
        }
        catch (RecoveryException)
        {
            // A single server needs no recovery, so its node may lack the programs for a sandbox. Its clone then stays stopped.
            return recovered;
        }
    }

    public ManualStep? BeforeCloneStarts(PlannedDatabase database) => ManualSteps.BeforeCloneStarts(database);

    public string DescribeManualRecovery(PlannedDatabase database) =>
        database switch
        {
            _ when database.First.Has(MemberFacts.Galera) => ManualSteps.Bootstrap,
            { Servers: [{ Member: { Role: not MemberRole.Replica, Followers: 0 } }] } =>
                "it recovers when it starts; read its log, and run CHECK TABLE on its tables",
            _ => ManualSteps.SetUpReplicas(database),
        };

    public Task<string?> FindProblemAsync(RunningDatabase database, CancellationToken cancellationToken)
    {
        var logins = database.Logins.Cast<MySqlLogin>().ToList();
        return Task.FromResult(
            logins.Find(login => login.Replication is null) is { } silent
                ? $"{silent.Server.Data.Volume.Name} does not report the state of its replication"
                : ReplicationHealth.FindProblem(database, logins.ConvertAll(login => login.Replication!))
        );
    }
}
