using Dr.Findings;
using Dr.Infrastructure.KeyMaterial;
using Dr.Json;
using Dr.Manifests;
using Dr.Testing.Points;

namespace Dr.Sources.Keys.Tests.Material;

public sealed class LostRecipientsTests : IDisposable
{
    private const string Data = "contents.json";
    private const string Keys = "keys/pki.tar";
    private readonly PointFixture _fixture = new();

    private static BytesSource Source =>
        new(KeyFacts.SourceName, (Keys, [1])) { Facts = new KeyFacts { Bundles = [] }.ToJson() };

    [Theory]
    [InlineData(Data, "clusters[].recipients")]
    [InlineData(Keys, "clusters[].keys.recipients")]
    public async Task A_recipient_of_recent_points_that_is_missing_from_the_new_one_is_reported(
        string artifact,
        string setting
    )
    {
        _fixture.Recent = [await PointAsync(artifact, recipients => [.. recipients, "age1safe"])];

        var report = await _fixture.Backup(Source).RunAsync(CancellationToken.None);

        var finding = Assert.Single(report.Findings);
        Assert.Equal(
            ("keys.recipient-gone", Severity.Warning, setting),
            (finding.Code, finding.Severity, finding.Subject)
        );
        Assert.StartsWith($"age1safe could open {_fixture.Recent[0].Id}", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recipient_that_was_replaced_by_another_is_not_reported()
    {
        _fixture.Recent = [await PointAsync(Data, _ => ["age1former"])];

        Assert.Empty((await _fixture.Backup(Source).RunAsync(CancellationToken.None)).Findings);
    }

    public void Dispose() => _fixture.Dispose();

    /// <summary>A point from yesterday that lists different recipients for one artifact.</summary>
    private async Task<RecoveryPoint> PointAsync(
        string artifact,
        Func<IReadOnlyList<string>, IReadOnlyList<string>> change
    )
    {
        var manifest = (await _fixture.PointAsync(Source)).Manifest;
        manifest = manifest with
        {
            Artifacts = [.. manifest.Artifacts.Select(Changed)],
            Contents = Changed(manifest.Contents),
        };
        _fixture.Clock.Advance(TimeSpan.FromDays(1));
        return new RecoveryPoint(manifest, DrJson.ToBytes(manifest));

        ArtifactEntry Changed(ArtifactEntry entry) =>
            $"{entry.Name}" == artifact ? entry with { Recipients = change(entry.Recipients) } : entry;
    }
}
