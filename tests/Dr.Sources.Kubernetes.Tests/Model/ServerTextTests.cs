using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Redaction;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class ServerTextTests
{
    [Theory]
    [InlineData(
        "spec: Invalid value: {\"value\":\"a}\\\"b\"}: field is immutable",
        "spec: Invalid value: {…}: field is immutable"
    )]
    [InlineData("Invalid value: core.PodSpec{Env:[]core.EnvVar{Value:\"cut", "Invalid value: core.PodSpec{…}")]
    [InlineData("Forbidden: no\n@@ -1 +1 @@\n-  \"Value\": \"x\"", "Forbidden: no")]
    [InlineData("args: Invalid value: [\"a]\",\"b\"]: no", "args: Invalid value: …: no")]
    [InlineData("key: Invalid value: \"a\\\"b\": too short", "key: Invalid value: …: too short")]
    [InlineData("cannot reach mysql://app:hunter2@db", "cannot reach mysql://app:REDACTED-BY-DR@db")]
    [InlineData(
        "denied the request: hunter2 is weak, and so is s3c{ret in web",
        "denied the request: … is weak, and so is … in web"
    )]
    [InlineData("Access denied (using password: YES)", "Access denied (using password: YES)")]
    [InlineData("/etc/passwd: Permission denied", "/etc/passwd: Permission denied")]
    public void Values_are_removed_and_the_reason_stays(string text, string expected)
    {
        var sent = JsonNode.Parse("""{"name": "web", "env": [{"name": "X", "value": "s3c{ret"}]}""");
        var existing = JsonNode.Parse("""{"data": {"x": "aHVudGVyMg=="}}""");
        Assert.Equal(
            expected,
            text.StartsWith("denied", StringComparison.Ordinal)
                ? ObjectMessages.Filter(text, sent, existing)
                : ServerText.Filter(text)
        );
    }

    [Fact]
    public void The_reason_of_a_denial_is_left_out_if_its_object_is_unknown() =>
        Assert.Equal(
            "webhook \"a\" denied the request",
            ObjectMessages.Filter("webhook \"a\" denied the request: hunter2")
        );
}
