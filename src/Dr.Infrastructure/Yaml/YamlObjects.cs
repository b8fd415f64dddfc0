using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace Dr.Infrastructure.Yaml;

/// <summary>Reads the YAML of another program into objects, and ignores unknown keys.</summary>
internal static class YamlObjects
{
    public static T? Parse<T>(string text) =>
        new DeserializerBuilder()
            .WithNamingConvention(CamelCaseNamingConvention.Instance)
            .IgnoreUnmatchedProperties()
            .Build()
            .Deserialize<T>(new MergingParser(new Parser(new StringReader(text))));
}
