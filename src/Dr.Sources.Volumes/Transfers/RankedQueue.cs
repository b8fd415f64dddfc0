namespace Dr.Sources.Volumes.Transfers;

/// <summary>Lets a few users work at once. Of those that wait, the one with the lowest rank is next. Safe for concurrent use.</summary>
internal sealed class RankedQueue(int atOnce)
{
    private readonly Lock _lock = new();
    private readonly List<Turn> _turns = [];

    /// <summary>The turn must be disposed, also if it is never used.</summary>
    public Turn Join(int rank)
    {
        var turn = new Turn(this, rank);
        Change(() => _turns.Add(turn));
        return turn;
    }

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            var byState = _turns.ToLookup(turn => turn.Started.IsCompleted);
            foreach (var turn in byState[false].OrderBy(turn => turn.Rank).Take(atOnce - byState[true].Count()))
            {
                turn.Start();
            }
        }
    }

    internal sealed class Turn(RankedQueue queue, int rank) : IDisposable
    {
        private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Rank => rank;

        public Task Started => _started.Task;

        public void Dispose() => queue.Change(() => queue._turns.Remove(this));

        internal void Start() => _started.SetResult();
    }
}
