using Dr.Providers.Hosts;
using Dr.Providers.Recovery;
using Dr.Recovery;
using Dr.Runs;
using Dr.Testing.Servers;

namespace Dr.Providers.Tests.Recovery;

public sealed class HostCopyTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_host_gets_the_plan_once_then_what_is_new_and_all_anew_where_its_copy_is_gone()
    {
        using var folder = TestFolder.Create("copy");
        var entry = new HostEntry("one", "127.0.0.1", HostEntry.Local, folder.File("one"));
        var inventory = new Inventory(ClusterName.Parse("production"), [entry]);
        var run = RunId.Parse("run-20261122T031000Z-000001");
        var plan = RestorePlan.Begin(run, new RestoreOrigin(File: "/a"), inventory, DateTimeOffset.UnixEpoch);
        var (host, kept) = (new LocalHost("one", TimeProvider.System), RunFolder.Create(folder.File("runs"), plan));
        var claim = new HostClaim(run, DateTimeOffset.UnixEpoch, HostClaim.Here).ToText();
        await new HostFiles(host).TryCreateAsync(EtcdSteps.ClaimFile(entry), claim, Stop);
        using var journal = kept.OpenJournal(run);
        var (copy, path) = (new HostCopy(host, entry, plan, RunCopy.LineOf(plan), kept), RunCopy.FileOn(entry, run));

        await WriteAsync("first");
        // why: as long as before, so that only the plan itself would take it away again
        var marked = (await File.ReadAllTextAsync(path, Stop)).Replace("production", "PRODUCTION");
        await File.WriteAllTextAsync(path, marked, Stop);
        var second = await WriteAsync("second");
        await copy.WriteAsync(Stop);
        var alive = await File.ReadAllTextAsync(path, Stop);
        File.Delete(path);
        await WriteAsync("third");
        var whole = await WriteAsync("fourth");

        Assert.StartsWith(marked, second, StringComparison.Ordinal);
        Assert.Equal($"{second}\n", alive);
        Assert.Equal(["first", "second"], Steps(alive.Replace("PRODUCTION", "production")));
        Assert.Equal(["first", "second", "third", "fourth"], Steps(whole));

        async Task<string> WriteAsync(string step)
        {
            journal.Append(new JournalEntry(default, step, RunEventKind.Ended, "", 1));
            await copy.WriteAsync(Stop);
            return File.Exists(path) ? await File.ReadAllTextAsync(path, Stop) : "";
        }

        IEnumerable<string> Steps(string text) =>
            RunCopy.Parse(text, path).Journal.Select(line => line.Split("\"step\":\"")[1].Split('"')[0]);
    }
}
