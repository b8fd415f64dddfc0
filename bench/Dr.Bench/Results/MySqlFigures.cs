using Dr.Bench.Measuring;
using Dr.Bench.MySql;
using Dr.Bench.Stages;

namespace Dr.Bench.Results;

/// <summary>All results of one run of the MySQL benchmark, saved as JSON next to the page.</summary>
internal sealed record MySqlFigures
{
    public required DateTimeOffset Date { get; init; }

    public required Machine Machine { get; init; }

    public required double LoadAtEnd { get; init; }

    public required IReadOnlyDictionary<string, string> Versions { get; init; }

    /// <summary>How often each contender was measured.</summary>
    public required int Rounds { get; init; }

    /// <summary>Size of the data pages as the server reports it, without secondary indexes.</summary>
    public required double MiB { get; init; }

    /// <summary>Size of the server's InnoDB buffer pool.</summary>
    public required int BufferPoolMiB { get; init; }

    /// <summary>The largest table's share of that size.</summary>
    public required double LargestShare { get; init; }

    public IReadOnlyList<Measurement> Dumps { get; init; } = [];

    public IReadOnlyList<Measurement> Loads { get; init; } = [];

    /// <summary>Per-step costs of Dr's restores.</summary>
    public IReadOnlyList<StepCost> Steps { get; init; } = [];

    /// <summary>Each stage of a dump alone.</summary>
    public IReadOnlyList<StageCost> Stages { get; init; } = [];

    /// <summary>Seconds for which each Dr dump blocked commits.</summary>
    public IReadOnlyList<double> SecondsLocked { get; init; } = [];
}
