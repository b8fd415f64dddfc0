using System.Text;
using System.Text.Json;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Tests;

/// <summary>List pages as servers write them, received in chunks of any size.</summary>
public sealed class ListPageReaderTests
{
    private const string BuiltIn = """
        {"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"42","continue":"abc","remainingItemCount":7},
         "items":[{"metadata":{"name":"a","labels":{"items":"[]{}"}}}, {"metadata":{"name":"b \"quoted\" }]"}} ,{"x":[[{}],[1]]}]}
        """;

    // why: custom types are written with sorted keys, so the page metadata comes last
    private const string Custom = """
        {"apiVersion":"shop.example/v1","items":[{"apiVersion":"shop.example/v1","kind":"Basket","metadata":{"name":"a"}}],
         "kind":"BasketList","metadata":{"continue":"","items":[{"not":"one"}],"resourceVersion":"43"}}
        """;

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(4096)]
    public async Task A_page_yields_its_objects_for_any_chunk_size(int piece)
    {
        var (objects, page) = await ReadAsync(BuiltIn, piece);

        Assert.Equal(3, objects.Count);
        Assert.Equal("b \"quoted\" }]", (string?)JsonNodeOf(objects[1])["metadata"]!["name"]);
        Assert.Equal(new ListMetadata("42", "abc"), page.Metadata);
        Assert.Equal(BuiltIn.Length, page.Bytes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4096)]
    public async Task Page_metadata_may_come_last(int piece)
    {
        var (objects, page) = await ReadAsync(Custom, piece);

        Assert.Equal("Basket", (string?)JsonNodeOf(Assert.Single(objects))["kind"]);
        Assert.Equal(new ListMetadata("43", ""), page.Metadata);
    }

    [Theory]
    [InlineData("""{"kind":"PodList","metadata":{"resourceVersion":"1"},"items":null}""")]
    [InlineData("""{"kind":"PodList","items":[],"metadata":{"resourceVersion":"1"}}""")]
    [InlineData("""{"metadata":{"resourceVersion":"1"}}""")]
    public async Task A_page_without_objects_is_valid(string text)
    {
        var (objects, page) = await ReadAsync(text, 5);

        Assert.Empty(objects);
        Assert.Equal("1", page.Metadata.ResourceVersion);
    }

    [Theory]
    [InlineData(1000)]
    [InlineData(64 * 1024)]
    [InlineData(3 * 1024 * 1024)]
    public async Task An_object_may_be_longer_than_any_buffer(int length)
    {
        var text = $$"""{"items":[{"a":"{{new string('x', length)}}"},{"b":1},{"c":"{{new string('y', length)}}"}]}""";

        var (objects, _) = await ReadAsync(text, 1400);

        Assert.Equal([length + 8, 7, length + 8], objects.Select(item => item.Length));
    }

    [Fact]
    public async Task An_object_nested_too_deeply_is_reported_by_its_type_and_not_as_a_truncated_page()
    {
        var deep = string.Concat(Enumerable.Repeat("{\"a\":", 2000)) + "1" + new string('}', 2000);

        var (objects, _) = await ReadAsync($$"""{"items":[{{deep}},{"b":1}]}""", 1400);

        Assert.Equal(2, objects.Count);
        Assert.Equal(deep, objects[0]);
        var listed = new ListedObject(Clusters.ConfigMaps, Encoding.UTF8.GetBytes(deep));
        var refused = Assert.Throws<ClusterException>(() => listed.ToJson());
        Assert.Contains("an object of configmaps", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"items":[{"a":1},""")]
    [InlineData("""{"items":[{"a":1}]""")]
    [InlineData("""{"items":[{"a":""")]
    [InlineData("<html>")]
    public async Task A_truncated_page_or_a_response_that_is_not_a_list_is_an_error(string text)
    {
        await Assert.ThrowsAnyAsync<JsonException>(() => ReadAsync(text, 3));
    }

    private static System.Text.Json.Nodes.JsonNode JsonNodeOf(string text) =>
        System.Text.Json.Nodes.JsonNode.Parse(text)!;

    private static async Task<(List<string> Objects, ListPageReader Page)> ReadAsync(string text, int piece)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var position = 0;
        var page = new ListPageReader(buffer =>
        {
            var count = Math.Min(Math.Min(piece, buffer.Length), bytes.Length - position);
            bytes.AsMemory(position, count).CopyTo(buffer);
            position += count;
            return ValueTask.FromResult(count);
        });
        var objects = new List<string>();
        while (await page.MoveNextAsync())
        {
            objects.Add(Encoding.UTF8.GetString(page.Current.Span));
        }

        return (objects, page);
    }
}
