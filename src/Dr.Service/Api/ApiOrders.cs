using Dr.Service.Work;

namespace Dr.Service.Api;

/// <param name="Kind">The job to run now.</param>
internal sealed record RunOrder(JobKind Kind);

/// <param name="Because">The reason, which is recorded.</param>
internal sealed record HoldOrder(string Because);
