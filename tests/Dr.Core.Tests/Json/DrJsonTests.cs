using System.Text.Json;
using Dr.Json;

namespace Dr.Core.Tests.Json;

public class DrJsonTests
{
    [Fact]
    public void Null_values_are_omitted_and_read_back_as_null()
    {
        var member = new Member("etcd-4", 4, OldId: null, RemovedAt: null);

        var text = JsonSerializer.Serialize(member, DrJson.Line);

        Assert.Equal("""{"name":"etcd-4","number":4}""", text);
        Assert.Equal(member, JsonSerializer.Deserialize<Member>(text, DrJson.Line));
    }

    [Theory]
    [InlineData("""{"number":4,"oldId":"a4"}""")]
    [InlineData("""{"name":null,"number":4}""")]
    [InlineData("""{"name":"etcd-4"}""")]
    public void A_non_nullable_field_must_be_present(string text) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Member>(text, DrJson.Line));

    private sealed record Member(string Name, int Number, string? OldId, DateTimeOffset? RemovedAt);
}
