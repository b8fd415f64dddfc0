using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Setup.Keys;
using Dr.Signing;

namespace Dr.Setup.Chart;

/// <summary>A Helm release, as the user's machine sees it through the API. Its public files are copied to a temporary folder.</summary>
public sealed class InstalledRelease : IDisposable
{
    private static readonly TimeSpan s_setup = TimeSpan.FromMinutes(5);

    private readonly string _folder = Directory.CreateTempSubdirectory("dr-release").FullName;
    private readonly ProgramEnvironment _environment;
    private readonly Action<string> _note;
    private JsonNode? _job;
    private string? _obstacle;

    private InstalledRelease(HelmRelease name, ApiClient api, Invocation invocation)
    {
        Name = name;
        Api = api;
        _environment = invocation.ProgramEnvironment;
        _note = invocation.Note;
    }

    public HelmRelease Name { get; }

    public ApiClient Api { get; }

    /// <summary>As of the last wait.</summary>
    public SetupState State { get; private set; } = new();

    private string Logs => $"kubectl -n {Name.Namespace} logs -l app={Name.Setup} --tail=20";

    private string Reason => (_obstacle ?? State.Failure?.Message) is { } reason ? $": {reason}" : "";

    private string? Revision =>
        _job.ListAt("template", "spec", "containers")[0]
            .ListAt("env")
            .First(entry => entry.TextAt("name") == ChartSetup.RevisionVariable)
            .TextAt("value");

    private ObjectName CronJob => new(ApiTypes.CronJobs, Name.Namespace, Name.Setup);

    /// <exception cref="DrException">The cluster does not have that release.</exception>
    public static async Task<InstalledRelease> OpenAsync(
        HelmRelease name,
        KubectlContext target,
        Invocation invocation,
        CancellationToken cancellationToken
    )
    {
        var api = await ApiClient.ConnectAsync(
            new() { Kubeconfig = target.Kubeconfig, Context = target.Context },
            invocation.Clock,
            cancellationToken
        );
        var release = new InstalledRelease(name, api, invocation);
        try
        {
            release._job = (await api.FindAsync(release.CronJob, cancellationToken)).At("spec", "jobTemplate", "spec");
            return release._job is not null
                ? release
                : throw new DrException(
                    ErrorCode.Usage,
                    $"{ClusterErrorMap.Name(api.Server)} has no release {name} of Dr's chart with the value `recipient`",
                    "install the chart first; `helm list -A` shows the namespace and the name for --release"
                );
        }
        catch
        {
            release.Dispose();
            throw;
        }
    }

    /// <summary>Waits until its Job has succeeded.</summary>
    /// <exception cref="DrException">The Job's own failure, or the time is over.</exception>
    public async Task<DrConfiguration> AwaitSetupAsync(CancellationToken cancellationToken)
    {
        var files = await AwaitAsync(
            found => IsSetUp(found) || State.Failure is { NeedsUser: true },
            cancellationToken
        );
        return IsSetUp(files) ? Copy(files!, files!.TextOf(ConfigurationFile.Name)!) : throw NotSetUp();
    }

    /// <summary>Waits until its Job has written a dr.yaml, also if the service may not use that yet.</summary>
    /// <inheritdoc cref="AwaitSetupAsync"/>
    public async Task<DrConfiguration> AwaitConfigurationAsync(CancellationToken cancellationToken)
    {
        var files = await AwaitAsync(
            found => State is { Revision: not null, Failure: null or { NeedsUser: true } },
            cancellationToken
        );
        return State.Revision is not null && TextOf(files) is { } text ? Copy(files!, text) : throw NotSetUp();

        static string? TextOf(SecretFiles? found) =>
            found?.TextOf(ChartSetup.Waiting) ?? found?.TextOf(ConfigurationFile.Name);
    }

    /// <summary>Records for the service that a kit was written for that configuration.</summary>
    /// <param name="trusted">Public keys that it is to trust from now on.</param>
    public async Task RecordKitAsync(
        DrConfiguration configuration,
        IEnumerable<TrustedKey> trusted,
        CancellationToken cancellationToken
    )
    {
        var entries = trusted.ToDictionary(
            key => $"{ReleaseKeys.Earlier}{key.Id}{RescueKit.PublicSuffix}",
            string? (key) => key.ToPem()
        );
        entries[WrittenKit.FileName] = await File.ReadAllTextAsync(
            HelmRelease.PathOf(configuration, WrittenKit.FileName),
            cancellationToken
        );
        await SecretFiles.SetAsync(Api, Name.Secret, entries, cancellationToken);
    }

    /// <summary>Runs its Job now, and waits until the service runs.</summary>
    /// <returns>Why it does not; null if it does.</returns>
    public async Task<DrException?> RepeatSetupAsync(CancellationToken cancellationToken)
    {
        // Without its state, the Job also stores the programs of this cluster, and restarts the service.
        await SecretFiles.SetAsync(
            Api,
            Name.Secret,
            new Dictionary<string, string?> { [SetupState.Entry] = null },
            cancellationToken
        );
        var spec = _job!.DeepClone();
        spec["ttlSecondsAfterFinished"] = 3600;
        var job = new
        {
            ApiVersion = "batch/v1",
            Kind = "Job",
            Metadata = new { GenerateName = $"{Name.Setup}-" },
            Spec = spec,
        };
        await Api.CreateAsync(ApiTypes.Jobs, Name.Namespace, DrJson.ToBytes(job), ApiWrite.Plain, cancellationToken);
        return IsSetUp(await AwaitAsync(IsSetUp, cancellationToken))
            ? await AwaitServiceAsync(cancellationToken)
            : NotSetUp();
    }

    /// <inheritdoc cref="ServicePods.AwaitReadyAsync"/>
    public Task<DrException?> AwaitServiceAsync(CancellationToken cancellationToken) =>
        new ServicePods(Api, Name).AwaitReadyAsync(cancellationToken);

    public void Dispose()
    {
        Api.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private bool IsSetUp(SecretFiles? files) =>
        files?.TextOf(ConfigurationFile.Name) is not null && State is { Revision: not null, Failure: null };

    private DrException NotSetUp() =>
        State.Failure is { } failure
            ? new(
                ErrorCode.Failed,
                $"the setup of {Name} has failed: {failure.Message}",
                $"{failure.Hint}; the setup is retried within a few minutes, and by every upgrade"
            )
            : new(
                ErrorCode.Failed,
                $"the setup of {Name} has not finished within {s_setup.TotalMinutes:0} minutes{Reason}",
                $"read `kubectl -n {Name.Namespace} get pods` and `{Logs}`; the nodes need the image of the value `image`"
            );

    private Task<SecretFiles?> AwaitAsync(Func<SecretFiles?, bool> isFinal, CancellationToken cancellationToken)
    {
        var poll = new Poll(_environment.Clock, s_setup) { Progress = _note };
        return poll.UntilAsync(
            async () =>
            {
                _obstacle = await FindObstacleAsync(cancellationToken);
                return await SecretFiles.FindAsync(Api, Name.Secret, cancellationToken);
            },
            files =>
            {
                // That of an earlier upgrade says nothing about the present values.
                State =
                    SetupState.Parse(files?.TextOf(SetupState.Entry)) is var state && state.Revision == Revision
                        ? state
                        : new();
                var isDone = isFinal(files);
                if (!isDone)
                {
                    poll.Report($"waiting for the setup of {Name}{Reason}");
                }

                return isDone;
            },
            cancellationToken
        );
    }

    // A Job whose pod cannot start records nothing.
    private async Task<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        var pods = await Api.ListPodsAsync(Name.Namespace, ("labelSelector", $"app={Name.Setup}"), cancellationToken);
        var withoutImage = pods.SelectMany(pod => pod.ListAt("status", "containerStatuses"))
            .FirstOrDefault(status =>
                status.TextAt("state", "waiting", "reason")
                    is "ErrImagePull"
                        or "ImagePullBackOff"
                        or "ErrImageNeverPull"
            );
        return withoutImage is null ? null : $"its node cannot get the image {withoutImage.TextAt("image")}";
    }

    private DrConfiguration Copy(SecretFiles files, string text)
    {
        var file = Path.Combine(_folder, ConfigurationFile.Name);
        var keys = Directory.CreateDirectory(Path.Combine(_folder, "keys")).FullName;
        File.WriteAllText(file, text);
        var configuration = DrConfiguration.Read(file, _environment.Variable).WithState(_folder);
        var wanted = ReleaseFolder.PublicFilesOf(configuration).Select(Path.GetFileName).Append(WrittenKit.FileName);
        foreach (var name in files.Names.Intersect(wanted))
        {
            File.WriteAllBytes(Path.Combine(keys, name!), files[name!]);
        }

        var signing = SecretReference.OfText($"{Name.Secret}", files.TextOf(NewKeyFiles.SigningKeyName)!);
        return configuration with { Identities = [], Signing = configuration.Signing with { Key = signing } };
    }
}
