using Dr.Retention;

namespace Dr.Core.Tests.Retention;

/// <summary>A point recorded with its local calendar date.</summary>
internal sealed record Noted(DateOnly Day, PointFacts Point);
