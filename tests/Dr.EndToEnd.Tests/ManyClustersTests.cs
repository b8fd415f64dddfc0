using System.Globalization;
using Dr.EndToEnd.Tests.Kit;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests;

/// <summary>One dr-service for all clusters of a large company.</summary>
[Slow]
public sealed class ManyClustersTests(SharedSource source)
{
    private const int Clusters = 200;
    private static readonly TimeSpan s_night = TimeSpan.FromMinutes(15);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_hundred_clusters_that_are_due_at_once_each_get_one_verified_point_from_one_service()
    {
        await using var stage = await source.StageAsync();
        await File.WriteAllTextAsync(stage.File("dr.yaml"), Configuration(stage.Settings), Cancellation);
        using var service = RunningProgram.Start(stage.Service("run"));
        var ended = service.EndAsync(Cancellation);

        await Waiting.UntilAsync("every cluster has a verified point", s_night, VerifiedAsync, Cancellation);
        var watched = WatchedBy(service.Id);
        Signals.Send(service.Id, Signals.Terminate);

        (await ended).AssertExitCode(0);
        Assert.Equal(Clusters, Directory.GetFiles(stage.Store, "manifest.json", SearchOption.AllDirectories).Length);
        Assert.Empty(watched);

        async Task<bool> VerifiedAsync(CancellationToken cancellationToken)
        {
            Assert.False(ended.IsCompleted, "the service has ended");
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            return Directory.GetFiles(stage.Store, "*-opened.json", SearchOption.AllDirectories).Length == Clusters;
        }
    }

    // why: the framework would watch every folder below the service's working directory, including its store
    private static string[] WatchedBy(int process) =>
        [
            .. Directory
                .GetFiles($"/proc/{process}/fd")
                .Select(open => new FileInfo(open).LinkTarget)
                .OfType<string>()
                .Where(target => target.Contains("inotify", StringComparison.Ordinal)),
        ];

    private static string Configuration(Settings settings)
    {
        var clusters = Enumerable
            .Range(1, Clusters)
            .Select(number =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"  - {{name: cluster-{number}, etcd: {{endpoints: [{string.Join(", ", settings.Endpoints)}]}}, recipients: [{settings.Recipients[0]}]}}\n"
                )
            );
        var text = settings.Text();
        return $"clusters:\n{string.Concat(clusters)}{text[text.IndexOf("store:", StringComparison.Ordinal)..]}"
            + "schedule: {proof: never, check: never, drill: never}\nservice: {listen: 'http://127.0.0.1:0'}\n";
    }
}
