namespace Dr.Node.Converging;

/// <summary>How much the rounds of one volume may read again of its large files.</summary>
internal sealed class ReadBudget
{
    private const int Repetitions = 3;

    // A node reads this from its cache in less than a second.
    private const long Minimum = 1 << 30;

    private long _first;
    private long _repeated;

    public bool IsSpent => _repeated > Math.Max(Minimum, Repetitions * _first);

    /// <summary>Call it before the file is read.</summary>
    public void Record(AsideFile file, long size)
    {
        var repeated = file.IsSmall ? 0 : Math.Min(size, file.Copy.Length);
        _repeated += repeated;
        _first += Math.Max(0, size - file.Copy.Length);
    }
}
