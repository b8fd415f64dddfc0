using System.Text.Json.Nodes;
using Dr.Errors;

namespace Dr.Architecture.Tests.Packaging;

/// <summary>One place in a YAML file. It puts a value there, and reports what the parser says about that place.</summary>
/// <param name="Parse">Reads the text of a whole file.</param>
/// <param name="Path">As the parser's messages name the place: <c>clusters[0].etcd</c>.</param>
/// <param name="Document">Builds the whole file around a value.</param>
internal sealed record ParserProbe(Action<string> Parse, string Path, Func<JsonNode, JsonNode> Document)
{
    public static ParserProbe Root(Action<string> parse) => new(parse, "", value => value);

    public ParserProbe Item() => new(Parse, $"{Path}[0]", value => Document(new JsonArray(value)));

    /// <param name="siblings">Other entries of the same mapping.</param>
    public ParserProbe Key(string key, JsonObject siblings) =>
        new(
            Parse,
            Path.Length == 0 ? key : $"{Path}.{key}",
            value =>
            {
                var mapping = siblings.DeepClone();
                mapping[key] = value;
                return Document(mapping);
            }
        );

    /// <summary>The text after the quoted path in each error about this place, one error per line.</summary>
    public string Errors(JsonNode value) => Errors(value, Path);

    /// <summary>The same for another place.</summary>
    public string Errors(JsonNode value, string path)
    {
        try
        {
            Parse(Document(value.DeepClone()).ToJsonString());
            return "";
        }
        catch (ConfigurationException exception)
        {
            return string.Join('\n', exception.Problems.SelectMany(problem => problem.Split($"'{path}'", 2).Skip(1)));
        }
        catch (DrException exception) when (exception.InnerException is IOException)
        {
            // why: the parser accepted the value as the name of a file, and tried to read that file
            return "";
        }
    }
}
