using Dr.Findings;
using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Redaction;

namespace Dr.Sources.Kubernetes.Leaks;

/// <summary>The location of a value that looks like a secret. Never contains the value.</summary>
/// <param name="Path">A JSON pointer. A <c>:12</c> suffix is a line of the text there; <c>!/…</c> points into JSON in that text.</param>
/// <param name="Digest">
/// The first four hex digits of the value's SHA-256: enough to recognize it across backups, too few for password guessing.
/// </param>
public sealed record Leak(ObjectName Object, string Path, LeakKind Kind, string Digest, LeakOutcome Outcome)
{
    public Finding ToFinding() =>
        new(
            Outcome switch
            {
                LeakOutcome.Blocks => Severity.Critical,
                LeakOutcome.Reported => Severity.Warning,
                _ => Severity.Notice,
            },
            Codes.Objects.Leak,
            Object.ToString(),
            $"{Path} looks like a secret ({Kind.Code}, digest {Digest}…): {Done}",
            Outcome == LeakOutcome.AnnotationDropped
                ? ""
                : "move it into a Secret and reference that; if it is not a secret, set leaks to report or redact for this cluster"
        );

    private string Done =>
        Outcome switch
        {
            LeakOutcome.Blocks => "the export is blocked",
            LeakOutcome.Redacted => "it was redacted",
            LeakOutcome.AnnotationDropped => "the last-applied annotation was left out",
            _ => "it was exported, as policy allows",
        };
}
