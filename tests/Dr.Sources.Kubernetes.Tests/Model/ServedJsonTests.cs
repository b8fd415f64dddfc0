using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class ServedJsonTests
{
    [Fact]
    public void The_result_equals_that_of_a_standard_JSON_reader()
    {
        var texts = new JsonArray([.. EdgeCaseTexts.All.Select(text => JsonValue.Create(text))]);
        var content = new JsonObject
        {
            ["kind"] = "ConfigMap",
            ["metadata"] = new JsonObject
            {
                ["name"] = "x",
                ["labels"] = new JsonObject { ["a/b"] = "" },
            },
            ["texts"] = texts,
            ["again"] = texts.DeepClone(),
            ["others"] = new JsonArray(true, false, null, new JsonObject(), new JsonArray()),
        };
        var json = Encoding.UTF8.GetBytes(content.ToJsonString());

        var read = ServedJson.Read(json);

        Sample.AssertEqual(JsonNode.Parse(json), read);
        Assert.Equal(CanonicalJson.DigestOf(JsonNode.Parse(json)!), CanonicalJson.DigestOf(read));
        Assert.Equal(content.Select(member => member.Key), read.Select(member => member.Key));
    }

    [Theory]
    [InlineData("0")]
    [InlineData("-0")]
    [InlineData("-1")]
    [InlineData("1.0")]
    [InlineData("1e3")]
    [InlineData("9223372036854775807")]
    [InlineData("18446744073709551615")]
    [InlineData("123456789012345678901234567890")]
    public void Numbers_keep_their_digits(string number) =>
        Assert.Equal(number, ServedJson.Read(Encoding.UTF8.GetBytes($$"""{"m": {{number}} }"""))["m"]!.ToJsonString());

    [Fact]
    public void Only_top_level_managed_fields_are_reduced_to_their_managers()
    {
        const string Entry = """[{"manager": "kubectl", "operation": "Update", "fieldsV1": {"f:spec": {}}}]""";
        var json =
            $$$"""{"metadata": {"managedFields": {{{Entry}}} }, "spec": {"managedFields": {{{Entry}}}, "metadata": {"managedFields": {{{Entry}}} } } }""";

        var read = ServedJson.Read(Encoding.UTF8.GetBytes(json));

        Assert.Equal("""[{"manager":"kubectl"}]""", read["metadata"]!["managedFields"]!.ToJsonString());
        Sample.AssertEqual(JsonNode.Parse(Entry), read["spec"]!["managedFields"]);
        Sample.AssertEqual(JsonNode.Parse(Entry), read["spec"]!["metadata"]!["managedFields"]);
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("1")]
    [InlineData("{")]
    [InlineData("{} {}")]
    [InlineData("""{"a": 1, "a": 2}""")]
    public void JSON_that_is_not_an_object_is_rejected(string json) =>
        Assert.ThrowsAny<JsonException>(() => ServedJson.Read(Encoding.UTF8.GetBytes(json)));
}
