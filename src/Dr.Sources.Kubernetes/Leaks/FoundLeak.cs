using Dr.Infrastructure.Redaction;

namespace Dr.Sources.Kubernetes.Leaks;

/// <summary>A leak with its value. Only a digest of the value is passed on.</summary>
internal readonly record struct FoundLeak(string Path, LeakKind Kind, string Value)
{
    public override string ToString() => $"{Kind.Code} at {Path}";
}
