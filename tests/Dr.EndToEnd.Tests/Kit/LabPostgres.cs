using System.Globalization;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>A PostgreSQL Service of <c>deploy/lab/kubeadm/databases.yaml</c>, used with stock clients from the pod <c>client</c>.</summary>
internal sealed class LabPostgres(KubeadmSite site, string service)
{
    // Without -n, pgbench empties its history. The server recycles a WAL segment at the first checkpoint after a switch.
    private const string Load = """
        export PGAPPNAME=load; exec >/dev/null 2>&1
        pgbench -n -c 2 -R 100 -T 3600 &
        psql <<<'CHECKPOINT \watch 1' &
        psql <<<'SELECT pg_switch_wal() \watch 4' &
        """;

    private const string LoadSessions = "4";
    private const string OfLoad = "FROM pg_stat_activity WHERE application_name = 'load'";

    private const string Balances = """
        SELECT (SELECT sum(abalance) FROM pgbench_accounts), (SELECT sum(tbalance) FROM pgbench_tellers),
            (SELECT sum(bbalance) FROM pgbench_branches), (SELECT sum(delta) FROM pgbench_history)
        """;

    /// <summary>Creates pgbench's tables, with 45 MB.</summary>
    public async Task FillAsync()
    {
        await WaitForAsync("true");
        await site.LabAsync(InClient("pgbench -i -q -s 3"));
        await QueryAsync("CREATE EXTENSION amcheck; CREATE TABLE mark (name text)");
    }

    /// <returns>The number of transactions that are committed by now.</returns>
    public async Task<int> StartLoadAsync()
    {
        var before = await TransactionsAsync();
        await site.LabAsync(InClient(Load));
        await WaitForAsync($"(SELECT count(*) {OfLoad}) = {LoadSessions}");
        await WaitForAsync($"(SELECT count(*) FROM pgbench_history) > {before}");
        return await TransactionsAsync();
    }

    /// <summary>Fails if a session of the load has ended early.</summary>
    public async Task StopLoadAsync() =>
        Assert.Equal(LoadSessions, await QueryAsync($"SELECT count(pg_terminate_backend(pid)) {OfLoad}"));

    /// <summary>Waits for the server, and checks its tables, indexes and balances.</summary>
    /// <param name="transactions">How many were committed before the backup.</param>
    public async Task AssertSoundAsync(int transactions)
    {
        await WaitForAsync("true");
        await site.LabAsync(InClient("pg_amcheck --heapallindexed"));
        Assert.Single((await QueryAsync(Balances)).Split('|').Distinct());
        Assert.InRange(await TransactionsAsync(), transactions, int.MaxValue);
    }

    public Task<string> QueryAsync(string sql) => site.LabAsync(InClient("psql -XAtc \"$1\"", sql));

    /// <param name="condition">An SQL expression.</param>
    public Task WaitForAsync(string condition) =>
        site.EventuallyAsync(InClient("[ \"$(psql -XAtc \"$1\")\" = t ]", $"SELECT {condition}"));

    private async Task<int> TransactionsAsync() =>
        int.Parse(await QueryAsync("SELECT count(*) FROM pgbench_history"), CultureInfo.InvariantCulture);

    private string[] InClient(string script, string argument = "") =>
        [
            .. "kubectl exec deploy/client -- env PGUSER=teller PGDATABASE=postgres".Split(' '),
            $"PGHOST={service}.svc.cluster.local",
            "bash",
            "-c",
            script,
            "client",
            argument,
        ];
}
