using Dr.Testing.Servers;

namespace Dr.Infrastructure.Tests.Hosts;

/// <summary>The test classes of one project that share a lab. xUnit needs the definition in each project, so others link this file.</summary>
[CollectionDefinition(Name)]
public sealed class LabCollection : ICollectionFixture<LabFixture>
{
    public const string Name = "the lab";
}

public sealed class LabFixture : IAsyncLifetime
{
    public Lab Lab { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Lab = await Lab.UpAsync(CancellationToken.None);

    /// <summary>Stopping the lab must leave nothing behind.</summary>
    public async ValueTask DisposeAsync()
    {
        var home = Path.GetDirectoryName(Lab.RuntimeFolder)!;
        await Lab.DisposeAsync();
        Assert.False(Directory.Exists(home), $"{home} is still there");
        Assert.False(File.Exists($"/run/netns/{Path.GetFileName(home)}"), "the lab's network is still there");
    }
}
