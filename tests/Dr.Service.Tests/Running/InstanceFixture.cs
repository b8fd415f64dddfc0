using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dr.Service.Tests.Pages;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Running;

/// <summary>Runs <c>dr-service run</c> as real processes, each on its own address, and sends them requests.</summary>
internal sealed class InstanceFixture : IDisposable
{
    private readonly LoopbackSubnet _subnet = LoopbackSubnet.Claim();

    public ProgramFixture Programs { get; } = new("instances");

    /// <summary>The listen address of the instance with that number.</summary>
    public string AddressOf(int number) => $"http://{_subnet.Address(number)}:8420";

    public ServiceProcess Start(string configuration = "dr.yaml") =>
        ServiceProcess.Start("dr-service.dll", Programs.Folder, "run", "--config", configuration);

    public async Task<bool> AnswersAsync(int number) => (await ReadAsync(number)).Length > 0;

    /// <summary>Requests a job from the first instance, by its name in the log. A job that is already running is refused.</summary>
    public async Task OrderAsync(string work)
    {
        var (kind, cluster) = (work.Split(' ')[0], work.Split(' ')[^1]);
        using var client = new HttpClient();
        client.DefaultRequestHeaders.Authorization = new("Bearer", PageFixture.Token);
        var address = new Uri($"{AddressOf(1)}/api/v1/clusters/{cluster}/work");
        using var answer = await client.PostAsJsonAsync(address, new { kind });
    }

    /// <summary>Waits until the first instance is running all of these jobs.</summary>
    public Task UntilAtWorkAsync(params string[] works) =>
        UntilAsync(
            $"at work: {string.Join(", ", works)}",
            async () => works.ToHashSet().IsSubsetOf(await ReadRunningAsync())
        );

    public static Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Waiting.UntilAsync(what, Waiting.WaitTimeout, _ => condition(), CancellationToken.None);

    public void Dispose()
    {
        Programs.Dispose();
        _subnet.Dispose();
    }

    /// <summary>The content of a page; empty if the instance does not respond.</summary>
    public async Task<string> ReadAsync(int number, string path = "/")
    {
        using var client = new HttpClient();
        try
        {
            return await client.GetStringAsync(new Uri(AddressOf(number) + path));
        }
        catch (HttpRequestException)
        {
            return "";
        }
    }

    private async Task<IEnumerable<string>> ReadRunningAsync()
    {
        var work = await ReadAsync(1, "/api/v1/work");
        return work.Length == 0 ? [] : JsonNode.Parse(work)!["running"]!.AsArray().Select(job => NameOf(job!));

        static string NameOf(JsonNode one) =>
            $"{one["kind"]!.GetValue<string>()} of {one["cluster"]!.GetValue<string>()}";
    }
}
