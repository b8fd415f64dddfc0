namespace Dr.Architecture.Tests;

/// <summary>A long shell script is a file of its own, which has comments and which ShellCheck reads.</summary>
public sealed class ScriptFileTests
{
    [Fact]
    public void No_source_file_holds_a_shell_script_of_ten_lines_or_more()
    {
        var scripts = (
            from file in Solution.SourceFiles("src", "tests", "bench")
            from line in new InlineShell(File.ReadAllText(file)).LongScripts()
            select $"{Path.GetRelativePath(Solution.Root, file)}:{line}"
        ).ToList();

        Assert.True(scripts.Count == 0, $"move these scripts into .sh files:\n{string.Join('\n', scripts)}");
    }

    [Theory]
    [InlineData("mkdir -p a", 10, true)]
    [InlineData("mkdir -p a", 9, false)]
    [InlineData("if probe \"$1\"; then\n  repair\nfi", 4, true)]
    [InlineData("mariadb <<'END'\nUSE a;\nDROP TABLE b;\nDROP TABLE c;\nEND", 2, true)]
    [InlineData("mariadb -e \"SELECT a\n  FROM b\n  WHERE c\n  ORDER BY d\" >/dev/null\nexit", 2, true)]
    [InlineData("#!/bin/sh\nrepair", 5, true)]
    [InlineData("#!/usr/bin/perl\nprint \"$line\";", 5, false)]
    [InlineData("SELECT a || b FROM t\nWHERE c = $name && d;\nset names utf8;", 4, false)]
    [InlineData("do $$ begin\n  if a then\n    delete from t;\n  end if;\nend $$;", 2, false)]
    [InlineData("kind: Pod\nspec:\n  containers:\n    - name: a\n      command: [sh, -c, 'echo \"$A\" >&2']", 2, false)]
    [InlineData("<dl class=\"figures\">\n  <dt>{name}</dt><dd>done &amp;&amp; more</dd>\n</dl>", 4, false)]
    public void Only_a_string_with_ten_lines_of_shell_is_a_long_script(string text, int repeats, bool isFound) =>
        Assert.Equal(isFound, HasLongScript($"Run({Raw(text, repeats)});"));

    [Theory]
    [InlineData("Run(First + Second);", true)]
    [InlineData("Run($\"{First}\\n{Second}\");", true)]
    [InlineData("Run(First + \"cd a\\ncd b\\ncd c\\n\" + \"cd d\\ncd e\");", true)]
    [InlineData("Run(First, Second);", false)]
    [InlineData("// Run(First + Second);", false)]
    public void A_script_that_is_joined_from_several_strings_counts_by_its_total_length(string use, bool isFound)
    {
        var half = Raw("mkdir -p a", 5);

        Assert.Equal(isFound, HasLongScript($"const string First = {half};\nconst string Second = {half};\n{use}"));
    }

    [Fact]
    public void Every_script_that_is_read_is_embedded_in_the_assembly_of_its_owner()
    {
        Assert.NotEmpty(ScriptRead.All);
        Assert.Empty(
            ScriptRead.All.Where(read => !IsEmbedded(read)).Select(read => $"{read.Owner}: {read.ScriptFile}")
        );
    }

    [Fact]
    public void Every_script_of_the_product_is_read() =>
        Assert.Empty(Solution.ScriptFiles("src").Except(ScriptRead.All.Select(read => read.ScriptFile)));

    private static bool IsEmbedded(ScriptRead read)
    {
        // Several projects have types of the same name, so the owner is looked up in the namespace of the calling file.
        var space = File.ReadLines(read.SourceFile)
            .First(line => line.StartsWith("namespace ", StringComparison.Ordinal))["namespace ".Length..^1];
        var owner = Solution
            .Assemblies.SelectMany(assembly => assembly.GetTypes())
            .FirstOrDefault(type => type.Namespace == space && type.Name == read.Owner);
        using var script = owner?.Assembly.GetManifestResourceStream(owner, read.Name);
        return script is not null;
    }

    private static bool HasLongScript(string source) => new InlineShell(source).LongScripts().Any();

    private static string Raw(string text, int repeats) =>
        $"\"\"\"\n{string.Join('\n', Enumerable.Repeat(text, repeats))}\n\"\"\"";
}
