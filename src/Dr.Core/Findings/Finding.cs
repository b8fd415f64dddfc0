using System.Text.Json.Serialization;
using Dr.Errors;

namespace Dr.Findings;

/// <summary>An expected problem. It is a value in a report and is never thrown.</summary>
/// <param name="Code">Stable and greppable, for example <c>etcd.hash-mismatch</c>.</param>
/// <param name="Subject">What it is about: a member, a host, an object key.</param>
/// <param name="Message">What was seen and what was expected, in one sentence.</param>
/// <param name="Hint">The next step; empty if there is none.</param>
public sealed record Finding(Severity Severity, string Code, string Subject, string Message, string Hint = "")
{
    /// <summary>It proves that data are not what was captured: exit code 4.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDamage { get; init; }

    /// <summary>
    /// A version without the names of the point's objects, for the unencrypted documents in the store. Null if the finding names none.
    /// </summary>
    [JsonIgnore]
    public Finding? Unsealed { get; init; }

    [JsonIgnore]
    public bool IsDegrading => Severity >= Severity.Warning;

    /// <summary>The application that it is about; null if it is about none.</summary>
    [JsonIgnore]
    public string? Application => Claim?.Namespace;

    /// <summary>Whether it is about all data of one application, such as its repository.</summary>
    [JsonIgnore]
    public bool IsOfWholeApplication => Claim?.IsAll == true;

    // Other sources have subjects that only look like a claim.
    private ClaimName? Claim =>
        Code.Split('.')[0] is "volumes" or "continuous" or "proof" or "protection" or "run"
            ? ClaimName.Find(Subject)
            : null;

    public static Finding Of(Severity severity, string code, string subject, DrException error) =>
        new(severity, code, subject, error.Message, error.Hint);
}
