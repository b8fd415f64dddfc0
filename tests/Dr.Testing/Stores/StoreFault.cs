using Dr.Stores;

namespace Dr.Testing.Stores;

/// <summary>One scripted fault. It triggers once, at the nth call of its operation whose key or prefix contains the given text.</summary>
public sealed class StoreFault
{
    internal StoreFault(StoreVerb verb, int nth, string about) => (Verb, Nth, About) = (verb, nth, about);

    internal StoreVerb Verb { get; }

    internal int Nth { get; }

    internal string About { get; }

    internal int Seen { get; set; }

    internal bool Exercised { get; private set; }

    internal StoreErrorKind Kind { get; private set; } = StoreErrorKind.Unavailable;

    /// <summary>The number of stream bytes or listing entries after which it triggers; null triggers before the operation starts.</summary>
    internal long? After { get; private set; }

    /// <summary>Whether the operation completes before the failure, as when a response is lost.</summary>
    internal bool AfterDone { get; private set; }

    internal Task? Gate { get; private set; }

    /// <summary>Fails the call.</summary>
    public void Fail(StoreErrorKind kind = StoreErrorKind.Unavailable) => Kind = kind;

    /// <summary>Completes the operation and then fails, which simulates a lost response.</summary>
    public void LoseAnswer() => AfterDone = true;

    /// <summary>Breaks the stream of a Put or an Open after the given number of bytes, or a listing after that many entries.</summary>
    public void CutAfter(long count, StoreErrorKind kind = StoreErrorKind.Unavailable) => (After, Kind) = (count, kind);

    /// <summary>Blocks the call until the task completes, and then lets it continue normally.</summary>
    public void HoldUntil(Task gate) => Gate = gate;

    internal StoreException Strike()
    {
        Exercised = true;
        return new StoreException(Kind, $"cannot {Verb} {About}: a scripted fault", "this is a test");
    }

    internal void Pass() => Exercised = true;

    public override string ToString() => $"{Verb} #{Nth} of '{About}'";
}
