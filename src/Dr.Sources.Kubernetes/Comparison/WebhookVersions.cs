using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Comparison;

/// <summary>
/// Converts admission webhooks from <c>admissionregistration.k8s.io/v1beta1</c> to <c>v1</c>, which has the same fields.
/// </summary>
internal static class WebhookVersions
{
    private const int SecondsOfBeta = 30;

    public static IReadOnlyList<string> ToV1(JsonObject content)
    {
        var unreported = new List<string>();
        var webhooks = content.ListAt("webhooks");
        for (var i = 0; i < webhooks.Count; i++)
        {
            if (webhooks[i] is not JsonObject webhook)
            {
                continue;
            }

            // v1 has different defaults, so those of v1beta1 are set explicitly.
            webhook["failurePolicy"] ??= "Ignore";
            webhook["matchPolicy"] ??= "Exact";
            webhook["timeoutSeconds"] ??= SecondsOfBeta;
            webhook["admissionReviewVersions"] ??= new JsonArray("v1beta1");
            webhook["sideEffects"] ??= "Unknown";
            if (webhook.TextAt("sideEffects") is "Unknown" or "Some")
            {
                unreported.Add($"/webhooks/{i}/sideEffects: v1 allows only None and NoneOnDryRun");
            }
        }

        return unreported;
    }
}
