namespace Dr.Service.Work;

/// <summary>The implementation of each job kind.</summary>
/// <param name="all">At most one per kind.</param>
internal sealed class JobRegistry(IEnumerable<IClusterJob> all)
{
    private readonly Dictionary<JobKind, IClusterJob> _byKind = all.ToDictionary(work => work.Kind);

    public bool Has(JobKind kind) => _byKind.ContainsKey(kind);

    public IClusterJob Of(JobKind kind) => _byKind[kind];
}
