using Dr.Errors;
using Dr.Recovery.Running;

namespace Dr.Application.Tests.Planning;

public sealed class RunFolderTests : IDisposable
{
    private readonly string _runs = Directory.CreateTempSubdirectory("dr-runs-").FullName;

    public void Dispose() => Directory.Delete(_runs, recursive: true);

    [Fact]
    public void A_partly_taken_over_run_cannot_be_resumed()
    {
        var plan = Plans.Of();
        // why: a folder with that name prevents writing the journal
        Directory.CreateDirectory(Path.Combine(_runs, $"{plan.Run}", "journal.jsonl"));

        Assert.Throws<DrException>(() => RunFolder.Adopt(_runs, new RunCopy(plan, [])));

        Assert.False(RunFolder.Exists(_runs, plan.Run));
    }
}
