using System.Text.Json.Nodes;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.Sources.Kubernetes.Recovery;

/// <summary>Keeps each version of an object that the run overwrites, in a form that <c>kubectl replace</c> takes.</summary>
internal sealed class ReplacedObjects(ReplacedData files)
{
    public IEnumerable<Finding> Findings =>
        files.Report(Codes.Objects.OldVersionsKept, "the replaced versions of objects");

    /// <exception cref="DrException">It cannot be kept.</exception>
    public Task KeepAsync(ObjectName name, JsonObject live)
    {
        if (RestoreRules.IsEveryClusters(name) && RestoreRules.IsUntouched(name, live))
        {
            return Task.CompletedTask;
        }

        var content = live.DeepClone().AsObject();
        content.RemoveWithin("metadata", "resourceVersion", "uid", "managedFields");
        return files.KeepAsync(
            [name.Type.Name, name.Namespace ?? "", name.Name, $"{live.TextAt("metadata", "resourceVersion")}.json"],
            output => output.WriteAsync(ObjectWriter.Bytes(content)).AsTask()
        );
    }
}
