using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Sources.Kubernetes.Capture;

namespace Dr.Service.Commands;

internal sealed class RbacCommand : DrCommand
{
    private readonly Argument<string?> _cluster = new("CLUSTER")
    {
        Description = "the cluster's name in dr.yaml; default: the only cluster",
        HelpName = "CLUSTER",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public RbacCommand(ProgramEnvironment environment)
        : base(environment, "rbac", "Print the RBAC manifests for the object export: all types except Secrets.")
    {
        Arguments.Add(_cluster);
        _cluster.CompleteFromConfiguration(environment, ConfiguredWords.Clusters);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service rbac production | kubectl apply -f -", "create the account, as a cluster administrator"),
            new("dr-service rbac production | kubectl diff -f -", "show the types added to the cluster since then"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var configuration = invocation.ReadConfiguration();
        var cluster = configuration.Cluster(invocation.Value(_cluster), "`dr-service rbac NAME`");
        var objects =
            cluster.Source<ObjectOptions>()
            ?? throw new DrException(
                ErrorCode.Usage,
                $"cluster {cluster.Name} has no API server in {configuration.File}",
                "configure clusters[].objects, initially with your own kubeconfig"
            );
        // If there is no kubeconfig yet, this error explains how to get one.
        objects.ReadRules();
        var yaml = await ExportRole.PrintAsync(
            objects.Connection,
            cluster.Sources.SelectMany(source => source.ListedTypes),
            invocation.Clock,
            cancellationToken
        );
        invocation.Write(new Printed(yaml), console => console.Profile.Out.Writer.Write(yaml));
        return null;
    }

    private sealed record Printed(string Yaml);
}
