using Dr.Testing.Servers;

namespace Dr.Architecture.Tests.Packaging;

public sealed class WorkflowTests
{
    [Fact]
    public async Task The_workflows_pass_actionlint()
    {
        var workflows = Directory.GetFiles(Path.Combine(Solution.Root, ".github/workflows"));

        Assert.NotEmpty(workflows);
        (
            await StockTools.RunAsync(Path.Combine(Solution.Root, "eng/conda-tool.sh"), ["actionlint", .. workflows])
        ).Succeeded();
    }
}
