using Dr.Infrastructure.KubernetesApi;
using Dr.Infrastructure.Redaction;

namespace Dr.Sources.Kubernetes.Leaks;

/// <summary>The location of a value that looked like a secret. Never contains the value.</summary>
/// <param name="Object">As <see cref="ObjectName"/> writes it.</param>
/// <param name="Path">See <see cref="Leak"/>.</param>
/// <param name="Kind">The code of a <see cref="LeakKind"/>.</param>
/// <param name="Digest">The first four hex digits of the value's SHA-256.</param>
public sealed record LeakPlace(string Object, string Path, string Kind, string Digest, LeakOutcome Outcome)
{
    public static LeakPlace Of(Leak leak) =>
        new(leak.Object.ToString(), leak.Path, leak.Kind.Code, leak.Digest, leak.Outcome);
}
