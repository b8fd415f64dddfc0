using System.Text.Json.Nodes;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Reads what <c>dr-restore run --json</c> prints for a rebuild.</summary>
internal static class RebuildReport
{
    /// <summary>The findings of the restored cluster that make a run degraded, each as <c>CODE SUBJECT</c>.</summary>
    public static string[] Problems(JsonNode report) =>
        [
            .. report["findings"]!
                .AsArray()
                .Where(finding =>
                    $"{finding!["severity"]}" != "notice"
                    && $"{finding["code"]}".Split('.')[0] is "kubeadm" or "etcd" or "volumes"
                )
                .Select(finding => $"{finding!["code"]} {finding["subject"]}"),
        ];
}
