using Dr.Core.Tests.Catalogs;
using Dr.Json;
using Dr.Manifests;
using Dr.Testing.Points;

namespace Dr.Core.Tests.Manifests;

/// <summary>What a process keeps of the manifests that it has read.</summary>
public sealed class ManifestModelTests : IDisposable
{
    private readonly PointFixture _fixture = new();

    [Fact]
    public async Task A_manifest_packed_against_a_similar_one_takes_at_most_half_the_space()
    {
        var before = DrJson.ToBytes((await _fixture.NextAsync()).Manifest);
        var signed = DrJson.ToBytes((await _fixture.NextAsync()).Manifest);

        var packed = new ManifestModel(before).Pack(signed);

        Assert.InRange(packed.Length, 1, new ManifestModel([]).Pack(signed).Length / 2);
    }

    [Fact]
    public void A_manifest_longer_than_its_model_is_unpacked_intact()
    {
        var signed = new byte[100_000];
        _fixture.Random.Fill(signed);
        var model = new ManifestModel(signed);

        Assert.Equal(signed, model.Unpack(model.Pack(signed)).ToArray());
    }

    public void Dispose() => _fixture.Dispose();
}
