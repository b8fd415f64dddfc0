using Dr.Node.Converging;
using Dr.Node.Files;
using Dr.Node.Freezing;
using Dr.Node.Linux;
using Dr.Node.Processes;
using Dr.Node.Protocol;
using Dr.Node.Scratch;
using Dr.Node.Sqlite;
using Dr.Node.Wal;

namespace Dr.Node.Sessions;

/// <summary>Carries out Dr's requests, and owns all that they hold on the node.</summary>
/// <param name="send">Sends a frame to Dr, from any thread.</param>
/// <param name="end">Ends the session, from any thread.</param>
internal sealed class Session(Action<Frame> send, Action<Failure> end, CancellationToken cancellationToken)
    : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const int BufferSize = 64 << 10;

    private RunningProgram? _program;
    private ContainerFreeze? _freeze;
    private Volume? _volume;
    private Convergence? _convergence;
    private ContainerImage? _image;
    private WalAccess? _wal;
    private Hook? _deferredHook;
    private bool _hasDeferredHook;
    private RunningProgram? _deferredProgram;
    private SpaceReservation? _space;
    private string? _workDirectory;

    /// <summary>After its end: whether it had a deferred hook that has not succeeded.</summary>
    public bool HasFailedHook => _hasDeferredHook && _deferredProgram?.ExitCode != 0;

    private Volume Volume => _volume ?? throw new InvalidOperationException("the session has no open volume");

    private SpaceReservation Space =>
        _space ?? throw new InvalidOperationException("the session has reserved no space");

    private WalAccess Wal => _wal ?? throw new InvalidOperationException("the session has no open WAL");

    private Convergence Convergence => _convergence ??= new Convergence(Space, cancellationToken);

    /// <returns>Null if a program was started, which sends the reply when it ends.</returns>
    public NodeMessage? Handle(NodeMessage message) =>
        message switch
        {
            Ping => new Done(),
            LowerPriority => Do(Priority.Lower),
            CreateWorkDirectory request => Create(request),
            ReserveSpace request => Reserve(request),
            MeasureSpace request => SpaceReservation.Measure(request.Space, cancellationToken),
            FreezeContainers request => Do(() => Freeze(request)),
            ThawContainers => Do(Thaw),
            TakeAbandonedFreezes request => FreezeRecord.TakeThawed(request.Owner),

            OpenVolume request => Open(request),
            CloseVolume => Do(Close),
            ListFiles request => Volume.List(request, progress => send(Frame.Of(progress)), cancellationToken),
            SettleFiles request => Do(() => Volume.Settle(request, cancellationToken)),
            SendBaseline => Do(() => Send(Volume.Baseline!.Bytes)),
            TrackVolume request => Do(() => Convergence.Track(request)),
            AddBaseline request => Do(() => Convergence.Add(request)),
            IgnorePaths request => Do(() => Convergence.Ignore(request)),
            RunRound request => Convergence.Run(request),
            EndTracking => Do(Convergence.Dispose),
            ReadChanges request => Convergence.Read(request),
            FindFiles request => Volume.Find(request.Paths),
            ResolvePaths request => PathResolver.Resolve(request),
            CopySqlite request => Copy(request),
            SendScratchFile request => Do(() => Send(request)),

            ListProcesses request => ProcessTable.List(request),
            ReadEnvironment request => ContainerEnvironment.Read(request.Process),
            OpenImage request => Open(request),
            ListOpenFiles request => ProcessTable.ListOpenFiles(request.Process),
            ReadProcessFile request => ProcessTable.ReadFile(request),
            MeasureDirectory request => ProcessTable.Measure(request, cancellationToken),
            OpenWal request => Do(() => _wal = new WalAccess(request, cancellationToken)),
            QueryServer request => Wal.Query(request),
            QueryOnce request => Wal.Query(request),
            ReadWal request => Do(() => Wal.Read(request, send)),
            RunProgram request => Start(request),
            RunHook request => Start(request.Hook),
            DeferHook request => Do(() => Defer(request.Hook)),
            RunDeferredHook => StartDeferredHook(),
            _ => throw new InvalidOperationException($"{message.GetType().Name} is not a request"),
        };

    public void WriteToProgram(ReadOnlyMemory<byte> bytes) => _program?.Write(bytes);

    /// <summary>Releases everything. What production waits for comes first, and what may hang on a mount comes last.</summary>
    public void Dispose()
    {
        Action[] steps =
        [
            () => _freeze?.Dispose(),
            () => _wal?.Dispose(),
            () => _program?.Dispose(),
            () => _volume?.Dispose(),
            () => _convergence?.Dispose(),
            () => _image?.Dispose(),
            FinishDeferredHook,
            RemoveWorkDirectory,
            () => _space?.Dispose(),
        ];
        foreach (var step in steps)
        {
            try
            {
                step();
            }
            catch (Exception)
            {
                // The other steps must still run, and no reply can be sent any more.
            }
        }
    }

    private static Done Do(Action action)
    {
        action();
        return new Done();
    }

    private WorkDirectory Create(CreateWorkDirectory request)
    {
        _workDirectory = $"{request.Prefix}{Environment.ProcessId}";
        RemoveWorkDirectory();
        Directory.CreateDirectory(_workDirectory, Private);

        // Every backup has a work directory, but the next one may not reserve space on the node.
        using var parent = OpenDirectory.Open(Path.GetDirectoryName(_workDirectory)!);
        ScratchDirectories.RemoveAbandoned(parent);
        return new WorkDirectory(_workDirectory);
    }

    private void RemoveWorkDirectory()
    {
        if (Directory.Exists(_workDirectory))
        {
            Directory.Delete(_workDirectory, recursive: true);
        }
    }

    private SpaceReserved Reserve(ReserveSpace request)
    {
        _space = SpaceReservation.Acquire(request, end, cancellationToken);
        return _space.Reply;
    }

    private void Freeze(FreezeContainers request)
    {
        _freeze = new ContainerFreeze(request);
        _freeze.Freeze(cancellationToken);
    }

    private void Thaw()
    {
        var wasFrozen = _freeze?.Thaw() == true;
        _freeze = null;
        if (!wasFrozen)
        {
            throw new RequestFailedException(FailureKind.Thawed, "the containers were thawed earlier");
        }
    }

    private VolumeOpened Open(OpenVolume request)
    {
        _volume = Volume.Open(request);
        return new VolumeOpened(_volume.Path, _volume.Identity);
    }

    private ImageOpened Open(OpenImage request)
    {
        _image?.Dispose();
        _image = new ContainerImage(request);
        return _image.List(cancellationToken);
    }

    private void Close()
    {
        using var volume = Volume;
        _volume = null;
        volume.RequireInPlace();
    }

    private SqliteCopied Copy(CopySqlite request)
    {
        Directory.CreateDirectory(Space.ScratchPath, Private);
        using var directory = Volume.Root.OpenBelow(Path.GetDirectoryName(request.Path) ?? "");
        var target = Path.Combine(Space.ScratchPath, request.Name);
        var copies = new SqliteCopier(directory, Path.GetFileName(request.Path), target).Run(cancellationToken);
        return new SqliteCopied(copies.ConvertAll(path => Path.GetFileName(path)));
    }

    private void Send(SendScratchFile request)
    {
        using var file = File.OpenRead(Path.Combine(Space.ScratchPath, request.Name));
        var buffer = new byte[BufferSize];
        for (int count; (count = file.Read(buffer)) > 0; )
        {
            cancellationToken.ThrowIfCancellationRequested();
            send(new Frame(FrameKind.Bytes, buffer.AsMemory(0, count)));
        }
    }

    private void Send(ReadOnlySpan<byte> bytes)
    {
        for (var start = 0; start < bytes.Length; start += BufferSize)
        {
            send(new Frame(FrameKind.Bytes, bytes[start..Math.Min(bytes.Length, start + BufferSize)].ToArray()));
        }
    }

    private NodeMessage? Start(RunProgram request)
    {
        _program = new RunningProgram(ProgramLaunch.Of(request), send);
        if (request.IsExpendable)
        {
            Priority.MakeExpendable(_program.Id);
        }

        if (request.Input is not null)
        {
            _program.Write(request.Input);
            _program.CloseInput();
        }

        return null;
    }

    private NodeMessage? Start(Hook hook)
    {
        _program = new RunningProgram(ProgramLaunch.Of(hook), send);
        _program.CloseInput();
        return null;
    }

    private void Defer(Hook hook)
    {
        _deferredHook = hook;
        _hasDeferredHook = true;
    }

    /// <summary>Does nothing if it has been started already. The end of the session may call this at the same time as a request.</summary>
    private NodeMessage? StartDeferredHook()
    {
        if (Interlocked.Exchange(ref _deferredHook, null) is { } hook)
        {
            _deferredProgram = new RunningProgram(ProgramLaunch.Of(hook), send);
            _deferredProgram.CloseInput();
        }

        return null;
    }

    private void FinishDeferredHook()
    {
        StartDeferredHook();
        _deferredProgram?.Dispose();
    }
}
