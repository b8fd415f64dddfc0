using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi.Yaml;
using Dr.Infrastructure.Yaml;
using Dr.Testing.Servers;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class ObjectYamlTests
{
    private static readonly JsonObject s_edgeCases = EdgeCases();

    [Fact]
    public void The_output_uses_conventional_YAML_formatting()
    {
        var text = Write(
            JsonNode.Parse(
                """
                {"spec": {"b": [{"name": "x", "args": ["-v", "a b"]}, [1, 2]], "a": {}, "c": [], "on": "on", "m": 1, "t": true, "z": null},
                 "metadata": {"name": "web"}, "kind": "Deployment", "apiVersion": "apps/v1",
                 "data": {"file": "a\nb\n", "open": "a\nb"}}
                """
            )!
        );

        Assert.Equal(
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata:
              name: web
            data:
              file: |
                a
                b
              open: |-
                a
                b
            spec:
              a: {}
              b:
              - args:
                - "-v"
                - a b
                name: x
              - - 1
                - 2
              c: []
              m: 1
              "on": "on"
              t: true
              z: null

            """,
            text
        );
    }

    [Fact]
    public void Edge_case_strings_round_trip_through_our_reader()
    {
        var text = Write(s_edgeCases);

        Sample.AssertEqual(s_edgeCases, YamlJson.ReadObject(text, "hurtful"));
    }

    [Fact]
    public void Edge_case_strings_round_trip_through_our_fast_reader() =>
        Sample.AssertEqual(s_edgeCases, ObjectYamlReader.TryRead(Write(s_edgeCases)));

    [Fact]
    public void Each_edge_case_string_round_trips_through_our_fast_reader_at_the_start_and_end_of_a_document()
    {
        foreach (var text in EdgeCaseTexts.All)
        {
            JsonNode[] documents =
            [
                new JsonObject { [text] = text },
                new JsonArray(text),
                new JsonArray(new JsonArray(text), text),
            ];
            foreach (var document in documents)
            {
                Sample.AssertEqual(document, ObjectYamlReader.TryRead(Write(document)));
            }
        }
    }

    [Theory]
    [InlineData("a: 'b'\n")]
    [InlineData("a: {b: c}\n")]
    [InlineData("a: &x b\n")]
    [InlineData("a: *x\n")]
    [InlineData("a: !!str 1\n")]
    [InlineData("a: >\n  b\n")]
    [InlineData("a: |2\n    b\n")]
    [InlineData("a: b # c\n")]
    [InlineData("# c\na: b\n")]
    [InlineData("---\na: b\n")]
    [InlineData("a: b\na: c\n")]
    [InlineData("a:\n   b: c\n")]
    [InlineData("a: b\n  c: d\n")]
    [InlineData("a: \"b\n  c\"\n")]
    [InlineData("a: ~\n")]
    [InlineData("a: \n")]
    [InlineData("a:\n")]
    [InlineData("a: b")]
    [InlineData("a\n")]
    [InlineData("")]
    public void The_fast_reader_declines_YAML_that_Dr_would_not_write(string text) =>
        Assert.Null(ObjectYamlReader.TryRead(text));

    /// <summary>PyYAML reads YAML 1.1, with all its keywords and non-decimal numbers.</summary>
    [Fact]
    public async Task Edge_case_strings_round_trip_through_a_yaml_1_1_reader()
    {
        var yaml = Write(s_edgeCases);
        const string Program = """
            import json, sys, yaml
            stream = sys.stdin.buffer.read().decode("utf-8")
            json.dump(yaml.load(stream, Loader=yaml.SafeLoader), sys.stdout)
            """;

        var result = await StockTools.RunAsync(
            StockTools.Python,
            ["-c", Program],
            new MemoryStream(System.Text.Encoding.UTF8.GetBytes(yaml))
        );

        Sample.AssertEqual(s_edgeCases, JsonNode.Parse(result.Succeeded().OutputBytes));
    }

    [Theory]
    [InlineData("9223372036854775807")]
    [InlineData("-9223372036854775808")]
    [InlineData("18446744073709551615")]
    [InlineData("123456789012345678901234567890")]
    [InlineData("0.1")]
    [InlineData("1e+21")]
    [InlineData("1.7976931348623157e+308")]
    [InlineData("-0")]
    public void Numbers_keep_their_digits(string number)
    {
        var text = Write(JsonNode.Parse($$"""{"m": {{number}}, "s": "{{number}}", "l": [{{number}}]}""")!);

        Assert.Equal($"l:\n- {number}\nm: {number}\ns: \"{number}\"\n", text);
        Assert.Equal(number, YamlJson.ReadObject(text, "numbers")["m"]!.ToJsonString());
        Assert.Equal(number, ObjectYamlReader.TryRead(text)!["m"]!.ToJsonString());
    }

    [Fact]
    public void The_order_of_members_is_always_the_same() =>
        Assert.Equal(
            Write(JsonNode.Parse("""{"b": 1, "kind": "x", "a": {"z": 1, "A": 2}}""")!),
            Write(JsonNode.Parse("""{"a": {"A": 2, "z": 1}, "kind": "x", "b": 1}""")!)
        );

    [Fact]
    public void Empty_documents_are_written() =>
        Assert.Equal("{}\n[]\n", Write(new JsonObject()) + Write(new JsonArray()));

    private static string Write(JsonNode document)
    {
        using var text = new StringWriter { NewLine = "\n" };
        ObjectYaml.Write(document, text);
        return text.ToString();
    }

    // why: each string as a value, as a key, in a list, as the first member of a list item, and deeply nested
    private static JsonObject EdgeCases()
    {
        var (values, names, items, first, deep) = (
            new JsonObject(),
            new JsonObject(),
            new JsonArray(),
            new JsonArray(),
            new JsonArray()
        );
        var i = 0;
        foreach (var text in EdgeCaseTexts.All)
        {
            values[$"t{i++}"] = text;
            names.TryAdd(text, i);
            items.Add(text);
            first.Add(new JsonObject { ["a"] = text, ["b"] = new JsonArray(new JsonArray(text, text)) });
            deep.Add(
                new JsonObject { ["x"] = new JsonObject { ["y"] = new JsonArray(new JsonObject { ["z"] = text }) } }
            );
        }

        return new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "ConfigMap",
            ["metadata"] = new JsonObject { ["name"] = "hurtful" },
            ["values"] = values,
            ["names"] = names,
            ["items"] = items,
            ["first"] = first,
            ["deep"] = deep,
            ["empty"] = new JsonArray(new JsonObject(), new JsonArray(), null, ""),
        };
    }
}
