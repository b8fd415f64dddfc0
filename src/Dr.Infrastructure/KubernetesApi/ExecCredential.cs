using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Dr.Infrastructure.Hosts;
using k8s.KubeConfigModels;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>
/// Gets credentials from the <c>exec</c> plugin of a kubeconfig. The plugin has no terminal and one minute to finish. Errors quote its
/// standard error, without anything that could be a token.
/// </summary>
/// <remarks>KubernetesClient's own runner splits arguments at spaces, does not capture standard error, and cannot be cancelled.</remarks>
internal sealed partial class ExecCredential(ExternalExecution command, TimeProvider clock) : RenewableToken(clock)
{
    private const int MaxWords = 300;
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(1);

    // A token that expires while the request is in flight is rejected.
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(10);

    /// <summary>The plugin's last response, which may include a client certificate.</summary>
    public ExecCredentialResponse.ExecStatus? Status { get; private set; }

    protected override async Task<(string? Token, DateTimeOffset? Expires)> FetchAsync(
        CancellationToken cancellationToken
    )
    {
        Status = await RunAsync(cancellationToken);
        return (Status.Token, Status.ExpirationTimestamp?.ToUniversalTime() - s_margin);
    }

    private async Task<ExecCredentialResponse.ExecStatus> RunAsync(CancellationToken cancellationToken)
    {
        var question = new JsonObject
        {
            ["apiVersion"] = command.ApiVersion,
            ["kind"] = "ExecCredential",
            ["spec"] = new JsonObject { ["interactive"] = false },
        };
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var variable in command.EnvironmentVariables ?? [])
        {
            variables[variable["name"]] = variable.GetValueOrDefault("value") ?? "";
        }

        variables["KUBERNETES_EXEC_INFO"] = question.ToJsonString();
        var child = new ChildProcess([command.Command, .. command.Arguments ?? []], Clock)
        {
            Timeout = s_timeout,
            // Paths in its arguments are relative to Dr's working directory.
            Folder = Environment.CurrentDirectory,
            Variables = variables,
        };
        try
        {
            return await child.RunAsync(cancellationToken) switch
            {
                null => throw Failure($"it did not end within {s_timeout.TotalSeconds:0} s"),
                { Succeeded: true } done => Parse(done.Output)
                    ?? throw Failure($"it printed no ExecCredential{Words(done.Error)}"),
                { } failed => throw Failure($"it exited with {failed.ExitCode}{Words(failed.Error)}"),
            };
        }
        catch (Win32Exception e)
        {
            throw Failure($"it did not start: {e.Message}", ClusterErrorKind.Configuration);
        }
    }

    private static ExecCredentialResponse.ExecStatus? Parse(string output)
    {
        try
        {
            var status = JsonSerializer.Deserialize<ExecCredentialResponse>(output, JsonSerializerOptions.Web)?.Status;
            return status?.IsValid() == true && status.ClientCertificateData is null == status.ClientKeyData is null
                ? status
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    // Retryable by default: a brief outage of the credential provider must not fail the backup.
    private ClusterException Failure(string reason, ClusterErrorKind kind = ClusterErrorKind.Unauthenticated) =>
        new(
            kind,
            $"cannot get credentials from the command {command.Command}: {reason}",
            "run the command of the kubeconfig's exec section by hand, without a terminal"
        );

    private static string Words(string error)
    {
        var text = TokenLike().Replace(error.ReplaceLineEndings(" ").Trim(), "…");
        return text.Length == 0 ? "" : $": {(text.Length <= MaxWords ? text : text[..MaxWords] + "…")}";
    }

    // Longer than any word, but not than base64, hex or JSON web tokens.
    [GeneratedRegex(@"[A-Za-z0-9_+/=.~-]{24,}")]
    private static partial Regex TokenLike();
}
