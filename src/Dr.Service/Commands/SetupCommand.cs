using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.KubernetesApi;
using Dr.Pipelines.Age;
using Dr.Setup.Chart;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class SetupCommand : DrCommand
{
    private const string Given = "/etc/dr-values";

    private readonly Option<string> _release = ReleaseOptions.Release("the release that this pod belongs to");

    private readonly Option<string> _recipient = new("--recipient")
    {
        Description = "the recipient of the recovery identity; without it, only the keys of the DaemonSet are created",
        HelpName = "RECIPIENT",
    };

    public SetupCommand(ProgramEnvironment environment)
        : base(environment, "setup", "Create the keys and dr.yaml of a Helm release. The chart's Job runs this.")
    {
        _release.Required = true;
        Options.Add(_release);
        Options.Add(_recipient);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new(
                "dr-service setup --release dr-system/dr",
                "create the keys of the DaemonSet, from a pod of that release"
            ),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var release = ReleaseOptions.Read(invocation, _release, HelmRelease.Parse)!;
        using var api = await ApiClient.ConnectAsync(new(), invocation.Clock, cancellationToken);
        var setup = new ChartSetup(
            api,
            release,
            Given,
            ConfigurationFile.SystemWide,
            invocation.ProgramEnvironment,
            invocation.LineProgress
        );
        if (invocation.Value(_recipient) is not { } recipient)
        {
            await setup.CreateNodeKeysAsync(cancellationToken);
            invocation.Write(
                release.DaemonSet,
                console => console.WriteLine($"The DaemonSet {release.DaemonSet} has its keys.")
            );
            return null;
        }

        var cluster = await setup.RunAsync(Recipient.Parse(recipient), cancellationToken);
        invocation.Write(cluster, console => InitText.Describe(console, cluster, "", []));
        return null;
    }
}
