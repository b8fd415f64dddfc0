using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Files;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Dr.Infrastructure.Yaml;

/// <summary>
/// Reads a YAML file written by a user. All errors are collected with their lines and thrown together: invalid values, missing keys
/// and unknown keys.
/// </summary>
/// <remarks>
/// The reading function is called once on the root section and reads the keys that it knows. For an invalid value it gets a placeholder
/// and MUST continue, so that later errors are found too. Its result is then discarded.
/// </remarks>
public static class YamlFile
{
    /// <inheritdoc cref="Parse{T}"/>
    /// <exception cref="DrException">The file cannot be read (<see cref="ErrorCode.Usage"/>).</exception>
    public static T Read<T>(string path, string page, Func<YamlSection, T> read)
    {
        try
        {
            return Parse(ReadBounded(path), path, page, read);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"cannot read {path}: {UnreadableFile.Why(exception, path)}",
                "check the path and its permissions",
                exception
            );
        }
    }

    /// <param name="path">Where it comes from: for messages, and the folder that relative paths in it start from.</param>
    /// <param name="page">The page of the documentation that lists its keys: for the hint.</param>
    /// <param name="read">Asks the root section for everything it knows.</param>
    /// <exception cref="ConfigurationException">The text has errors; the exception lists all of them.</exception>
    public static T Parse<T>(string text, string path, string page, Func<YamlSection, T> read)
    {
        var problems = new YamlProblems();
        var result = default(T);
        if (Root(text, problems) is { } root)
        {
            var section = new YamlSection(root, "", path, problems);
            result = read(section);
            section.ReportUnknownKeys();
        }

        return problems.Any ? throw new ConfigurationException(path, page, problems.InOrder()) : result!;
    }

    // Read in chunks, because the file may be a pipe or a device, which has no length.
    private static string ReadBounded(string path)
    {
        using var reader = new StreamReader(path);
        var text = new StringBuilder();
        var buffer = new char[16 * 1024];
        while (text.Length <= YamlLimits.MaxCharacters && reader.Read(buffer) is > 0 and var count)
        {
            text.Append(buffer, 0, count);
        }

        return text.ToString();
    }

    private static YamlMappingNode? Root(string text, YamlProblems problems)
    {
        if (text.Length > YamlLimits.MaxCharacters)
        {
            problems.Add(1, $"the file is larger than {YamlLimits.MaxCharacters >> 20} MiB");
            return null;
        }

        var scanner = new Scanner(new StringReader(text));
        var parser = new Parser(scanner);
        try
        {
            if (YamlLimits.FindExcess(parser) is var (line, message))
            {
                problems.Add(line, message);
                return null;
            }

            var stream = new YamlStream();
            stream.Load(new StringReader(text));
            var roots = stream.Select(document => document.RootNode).Where(node => !YamlEntries.IsNull(node)).ToList();
            if (roots is [YamlMappingNode root])
            {
                return root;
            }

            problems.Add(roots.ElementAtOrDefault(1)?.Start.Line ?? 1, "expected one document of `key: value` lines");
        }
        catch (YamlException exception)
        {
            var hint = exception.Message.Contains("cannot start any token", StringComparison.Ordinal)
                ? " Quote a value that begins with @, ` or %, as in '@daily'."
                : "";
            problems.Add(LineOf(exception, scanner, parser), $"not valid YAML: {exception.Message}{hint}");
        }
        catch (InvalidOperationException)
        {
            // This is how the library reports an unindented line inside an open bracket.
            problems.Add(LineRead(parser), "not valid YAML: a [ or { is not closed, or what it holds is not indented");
        }

        return null;
    }

    // The library gives no line for a tab. For an unclosed bracket it gives the line where it gave up, at worst the end of the file.
    private static long LineOf(YamlException exception, Scanner scanner, Parser parser) =>
        exception.Message switch
        {
            var output when output.Contains(" tab ", StringComparison.Ordinal) => scanner.CurrentPosition.Line,
            var output when output.Contains(" flow ", StringComparison.Ordinal) => LineRead(parser),
            _ => exception.Start.Line,
        };

    /// <summary>The line of the last event that was parsed.</summary>
    private static long LineRead(Parser parser) => parser.Current?.Start.Line ?? 1;
}
