namespace Dr.Bench.Week;

/// <summary>Requests to an S3 server, in the classes that providers price.</summary>
internal sealed record RequestCount(double Puts = 0, double Lists = 0, double Reads = 0, double Deletes = 0)
{
    public double Total => Puts + Lists + Reads + Deletes;

    /// <summary>One request, by the name of its operation.</summary>
    public static RequestCount Of(string operation) =>
        operation.StartsWith("List", StringComparison.Ordinal) ? new(Lists: 1)
        : operation.StartsWith("Delete", StringComparison.Ordinal) ? new(Deletes: 1)
        : operation.StartsWith("Get", StringComparison.Ordinal)
        || operation.StartsWith("Head", StringComparison.Ordinal)
            ? new(Reads: 1)
        : new(Puts: 1);

    public RequestCount Add(RequestCount other, double times = 1) =>
        new(
            Puts + (times * other.Puts),
            Lists + (times * other.Lists),
            Reads + (times * other.Reads),
            Deletes + (times * other.Deletes)
        );

    public override string ToString() =>
        $"{Total:0} requests: {Puts:0} PUT, {Lists:0} LIST, {Reads:0} GET or HEAD, {Deletes:0} DELETE";
}
