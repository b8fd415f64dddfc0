using Dr.Testing.Runbooks;

namespace Dr.Architecture.Tests;

/// <summary>Tests the runbook parser itself, so that the runbook checks cannot pass trivially.</summary>
public sealed class RunbookReadingTests
{
    private const string Page = """
        # A page

        ## Steps

        ```sh
        dr-restore list
        ```

        ```text
        POINT … STATE
        20261122T020000Z-… stored …
        ```

        ### Another part

        Nothing is there: exit code 12.

        ```sh
        dr-restore verify latest
        ```

        Text between.

        ```text
        is no output
        ```
        """;

    [Fact]
    public void Commands_output_and_exit_codes_are_parsed_separately()
    {
        var read = RunbookPage.Parse("page", Page);

        Assert.Equal(["Steps"], read.Sections);
        Assert.Equal(("dr-restore list", 0, 2, ""), Reported(read.Steps[0]));
        Assert.Equal(("dr-restore verify latest", 12, 0, "Another part"), Reported(read.Steps[1]));
        Assert.Throws<FormatException>(() => RunbookPage.Parse("page", "```sh\ndr-restore list\n"));
    }

    [Theory]
    [InlineData("POINT   AGE   STATE\n20261122T020000Z-7f3a9c   6 s   stored\n", null)]
    [InlineData("POINT AGE STATE\n20261122T020000Z-7f3a9c 6 s damaged\n", "20261122T020000Z-… stored …")]
    [InlineData("20261122T020000Z-7f3a9c 6 s stored\nPOINT AGE STATE\n", "20261122T020000Z-… stored …")]
    [InlineData("", "POINT … STATE")]
    public void Expected_output_that_is_missing_is_reported(string output, string? missing) =>
        Assert.Equal(
            missing,
            ExpectedOutput.FirstMissing(["POINT … STATE", "", "…", missing ?? "20261122T020000Z-… stored"], output)
        );

    private static (string, int, int, string) Reported(RunbookStep step) =>
        (step.Script, step.ExitCode, step.Expected.Count, step.Part);
}
