using System.Diagnostics;
using Dr.Node.Protocol;
using Dr.Node.Scratch;

namespace Dr.Node.Converging;

/// <summary>Bounds the time, the disk space, the memory and the descriptors that the tracked volumes of a session use.</summary>
internal sealed class AsideLimits(SpaceReservation space, CancellationToken cancellationToken)
{
    private const int MaxFiles = 100_000;
    private const int MaxGrowingFiles = 256;
    private const int MaxHeldFiles = 16;
    private const long MaxMemory = 512 << 20;

    private static readonly TimeSpan s_maxStep = TimeSpan.FromMinutes(3);

    // For other writers. If no space is left, this session ends, and so does one that keeps the log of a server on the same disk.
    private readonly long _spare = space.Remaining / 3;
    private long _names;
    private long _checks;
    private long _stepStarted;

    public string Directory => space.ScratchPath;

    public int Files { get; set; }

    public int GrowingFiles { get; set; }

    public int HeldFiles { get; set; }

    public bool AllowsGrowingFile => GrowingFiles < MaxGrowingFiles;

    public bool AllowsHeldFile => HeldFiles < MaxHeldFiles;

    public string NextName() => $"{++_names}";

    public bool Fits(long bytes) => bytes <= 0 || bytes + FileBlocks.Size < space.Remaining - _spare;

    public void BeginStep() => _stepStarted = Stopwatch.GetTimestamp();

    /// <exception cref="RequestFailedException">A limit is reached.</exception>
    public void Check()
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (Files > MaxFiles)
        {
            throw new RequestFailedException(FailureKind.Other, $"more than {MaxFiles} files have changed");
        }

        if (Stopwatch.GetElapsedTime(_stepStarted) > s_maxStep)
        {
            throw new RequestFailedException(
                FailureKind.Other,
                $"one round took more than {s_maxStep.TotalMinutes} minutes"
            );
        }

        if (
            ++_checks % 4096 == 0
            && GC.GetTotalMemory(false) > MaxMemory
            && GC.GetTotalMemory(true) > MaxMemory / 4 * 3
        )
        {
            throw new RequestFailedException(
                FailureKind.Other,
                "it has too many directories, or too many files in one"
            );
        }
    }
}
