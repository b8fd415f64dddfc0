using Dr.Sources.MySql.Format;

namespace Dr.Sources.MySql.Tests.Format;

public sealed class SchemaArtifactsTests
{
    [Theory]
    [InlineData("cattle", "cattle")]
    [InlineData("my-db_2", "my-db_2")]
    [InlineData("a.b c", "a.2eb.20c")]
    [InlineData("..", ".2e.2e")]
    [InlineData("é`/", ".c3.a9.60.2f")]
    public void The_schema_name_can_be_recovered_from_its_artifact_names(string schema, string encoded) =>
        Assert.Equal($"mysql/{encoded}/00-schema.sql", new SchemaArtifacts(schema).Structure.ToString());

    [Fact]
    public void Long_names_stay_distinct_and_within_the_key_length_limit()
    {
        var one = SchemaArtifacts.Encode(new string('表', 63) + "a");
        var other = SchemaArtifacts.Encode(new string('表', 63) + "b");

        Assert.NotEqual(one, other);
        Assert.True(one.Length <= 160);
    }

    [Fact]
    public void Artifact_names_sort_in_load_order()
    {
        var names = new SchemaArtifacts("s");

        string[] order =
        [
            $"{names.Structure}",
            $"{names.Data(1)}",
            $"{names.Data(99999)}",
            $"{names.Indexes}",
            $"{names.Code}",
            $"{names.Events}",
        ];

        Assert.Equal(order.Order(StringComparer.Ordinal), order);
    }
}
