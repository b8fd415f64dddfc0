using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Pipelines.Age;
using Dr.Setup.Chart;
using Dr.Setup.Keys;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class KitCommand : DrCommand
{
    private readonly Option<string> _to = new("--to")
    {
        Description = $"the file to write; default: {RescueKit.Name} beside dr.yaml",
        HelpName = "FILE",
    };

    private readonly Option<string[]> _from = new("--from")
    {
        Description =
            "an earlier kit (*.tar) or an identity file, for identities that are not on this machine; can be repeated",
        HelpName = "FILE",
    };

    private readonly Option<string> _release = ReleaseOptions.Release(
        "write the kit of this Helm release, on a machine outside its cluster"
    );

    private readonly Option<string> _kubeconfig = new("--kubeconfig")
    {
        Description = "for --release: an administrator's kubeconfig; default: as for kubectl",
        HelpName = "FILE",
    };

    public KitCommand(ProgramEnvironment environment)
        : base(environment, "kit", "Write the rescue kit: the configuration and the keys that a restore needs.")
    {
        Options.Add(_to);
        Options.Add(_from);
        Options.Add(_release);
        Options.Add(_kubeconfig);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service kit", "write it while the recovery identity is on this machine"),
            new(
                "dr-service kit --to /media/safe/rescue-kit.tar",
                "update the kit from the safe, keeping its identities"
            ),
            new("dr-service kit --release dr-system/dr --from identity.age", "write the kit of a Helm release"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        if (ReleaseOptions.Read(invocation, _release, HelmRelease.Parse) is not { } name)
        {
            var own = invocation.ReadConfiguration();
            if (own.Release is not null || invocation.IsGiven(_kubeconfig))
            {
                throw new DrException(
                    ErrorCode.Usage,
                    "the kit of a Helm release is written with --release, outside its cluster",
                    $"on your own machine, run `dr-service kit --release {own.Release?.ToString() ?? ReleaseOptions.HelpName} --from FILE`"
                );
            }

            return await WriteAsync(invocation, own, null, cancellationToken);
        }

        using var release = await ReleaseOptions.OpenAsync(
            invocation,
            name,
            invocation.PathOf(_kubeconfig),
            cancellationToken
        );
        return await WriteAsync(
            invocation,
            await release.AwaitSetupAsync(cancellationToken),
            release,
            cancellationToken
        );
    }

    private async Task<ErrorCode?> WriteAsync(
        Invocation invocation,
        DrConfiguration configuration,
        InstalledRelease? release,
        CancellationToken cancellationToken
    )
    {
        var environment = invocation.ProgramEnvironment;
        var named =
            invocation.PathOf(_to)
            ?? (release is null ? Path.GetDirectoryName(configuration.File)! : environment.Directory);
        var file = Directory.Exists(named) ? Path.Combine(named, RescueKit.Name) : named;

        // The file that is replaced may have the only copy of an identity. Reading it also refuses any file that is not a kit.
        List<Identity> identities =
        [
            .. File.Exists(file) ? RescueKit.Read(file).ReadIdentities() : [],
            .. (invocation.Value(_from) ?? []).Select(environment.PathOf).SelectMany(ReadIdentities),
            .. configuration.Identities.Count > 0
                ? new ConfiguredKeys(configuration, environment.Variable).ReadIdentities()
                : [],
        ];

        // A key that was removed from signing.trusted may have been stolen, so it returns only on request.
        var trusted = (invocation.Value(_from) ?? [])
            .Select(environment.PathOf)
            .Where(IsKit)
            .SelectMany(kit => RescueKit.Read(kit).ReadTrusted())
            .ToList();
        if (new RescueKitWriter(configuration, environment).Write(file, identities, trusted) is { } warning)
        {
            invocation.Warn(warning);
        }

        if (release is not null)
        {
            await release.RecordKitAsync(configuration, [], cancellationToken);
        }

        var stopped = release is null ? null : await release.AwaitServiceAsync(cancellationToken);
        List<string> notes =
        [
            .. stopped is null ? [] : new[] { $"Everything: {stopped.Message}; {stopped.Hint}." },
            .. release?.State.Notes ?? [],
        ];
        var trial = await KitTrial.RunAsync(RescueKit.Read(file), configuration, environment, cancellationToken);
        invocation.Write(
            new Written(file, trial.Findings, notes),
            console =>
            {
                console.WriteLine($"Wrote {file}. {trial.Describe()}");
                console.Findings(trial.Findings);
                InitText.List(console, "Not protected", notes);
            }
        );
        return trial.HasFailed || stopped is not null ? ErrorCode.Degraded : null;
    }

    private static bool IsKit(string file) => file.EndsWith(".tar", StringComparison.OrdinalIgnoreCase);

    private static IReadOnlyList<Identity> ReadIdentities(string file) =>
        IsKit(file)
            ? RescueKit.Read(file).ReadIdentities()
            : Identity.ParseFile(KeyFile.ReadText("the identity", file, "correct the path"), file);

    private sealed record Written(string File, IReadOnlyList<Finding> Findings, IReadOnlyList<string> Notes);
}
