using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Dr.Infrastructure.Confinement;

/// <summary>
/// A seccomp filter that limits this thread and its children to the calls in <c>system-calls.txt</c>, see seccomp(2). It denies what
/// the first version of Landlock leaves open: sockets, other processes of the same user, and the size and mode of other files.
/// </summary>
internal sealed class SystemCallFilter
{
    // Offsets in seccomp_data.
    private const uint Number = 0;
    private const uint Abi = 4;
    private const uint Arguments = 16;

    private const uint Allow = 0x7FFF0000;
    private const uint Notify = 0x7FC00000;
    private const uint ReturnZero = 0x00050000;
    private const uint Deny = ReturnZero + 1; // EPERM
    private const uint NoSuchRequest = ReturnZero + 25; // ENOTTY

    // A C library then falls back to an older call.
    private const uint NoSuchCall = ReturnZero + 38; // ENOSYS

    private readonly Instruction[] _instructions;

    private readonly long _seccomp;
    private readonly bool _isClient;

    /// <param name="isClient">See <see cref="ConfinedClient"/>.</param>
    public SystemCallFilter(bool isClient)
    {
        _isClient = isClient;
        (var abi, var column, _seccomp) = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => (0xC000003Eu, 1, 317),
            Architecture.Arm64 => (0xC00000B7u, 2, 277),
            var other => throw new Win32Exception($"Dr has no system call filter for {other}"),
        };
        List<Instruction> filter = [Load(Abi), .. Unless(abi, NoSuchCall), Load(Number)];
        foreach (var call in ReadTable())
        {
            if (uint.TryParse(call[column], out var number))
            {
                filter.AddRange(If(number, RuleOf(name: call[0], rule: call[3])));
            }
        }

        _instructions = [.. filter, Return(NoSuchCall)];
    }

    /// <returns>For a client, the descriptor that a <see cref="SocketBroker"/> needs.</returns>
    public unsafe int Install()
    {
        const int SetFilter = 1;
        const int NewListener = 8;
        fixed (Instruction* first = _instructions)
        {
            var program = stackalloc nint[] { _instructions.Length, (nint)first };
            var result = _isClient
                ? Kernel.Call(_seccomp, SetFilter, NewListener, (nint)program, 0)
                : Kernel.Control(Kernel.Seccomp, 2, (nint)program, 0, 0);
            return (int)Kernel.Require("install a system call filter", result);
        }
    }

    /// <summary>The fields of each row of <c>system-calls.txt</c>.</summary>
    internal static IEnumerable<string[]> ReadTable()
    {
        var owner = typeof(SystemCallFilter);
        using var table = new StreamReader(owner.Assembly.GetManifestResourceStream(owner, "system-calls.txt")!);
        while (table.ReadLine() is { } line)
        {
            if (line is [not '#', ..])
            {
                yield return line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            }
        }
    }

    private Instruction[] RuleOf(string name, string rule) =>
        (rule, name) switch
        {
            ("allow", _) => [Return(Allow)],
            ("ignore", _) => [Return(ReturnZero)],
            (_, "open") => Opening(flags: 1),
            (_, "openat") => Opening(flags: 2),
            (_, "fcntl") => WithoutOwner(),
            (_, "ioctl") => DescriptorRequests(),
            (_, "socket") => UnixStreams(_isClient ? Notify : Allow),
            (_, "socketpair") => UnixStreams(Allow),
            (_, "connect") => [Return(_isClient ? ReturnZero : NoSuchCall)],
            (_, "kill") => HarmlessSignals(),
            (_, "tgkill") => [LoadArgument(0), .. If((uint)Environment.ProcessId, Allow), Return(Deny)],
            (_, "prlimit64") => [LoadArgument(0), .. If(0, Allow), Return(Deny)],
            _ => throw new InvalidOperationException($"the system call {name} has no rule"),
        };

    // Before Linux 6.2, Landlock lets a file be truncated that is not opened for writing. The access mode 3 needs no right at all.
    private static Instruction[] Opening(uint flags)
    {
        const uint AccessMode = 3;
        const uint Truncate = 0x200;
        return
        [
            LoadArgument(flags),
            Mask(AccessMode | Truncate),
            .. IfAny([Truncate, AccessMode, AccessMode | Truncate], Deny),
            Return(Allow),
        ];
    }

    // The owner of a descriptor gets its signals, and may be any process.
    private static Instruction[] WithoutOwner()
    {
        const uint SetOwner = 8;
        const uint SetOwnerExtended = 15;
        return [LoadArgument(1), .. IfAny([SetOwner, SetOwnerExtended], Deny), Return(Allow)];
    }

    private Instruction[] DescriptorRequests()
    {
        // FIONREAD, FIONBIO, FIONCLEX and FIOCLEX.
        uint[] ofFiles = [0x541B, 0x5421, 0x5450, 0x5451];

        // TIOCGWINSZ, and both versions of TCGETS and TCSETS. None of them can put input into the terminal.
        uint[] ofTerminal = _isClient
            ? [0x5413, 0x5401, 0x5402, 0x5403, 0x5404, 0x802C542A, 0x402C542B, 0x402C542C, 0x402C542D]
            : [];
        return [LoadArgument(1), .. IfAny([.. ofFiles, .. ofTerminal], Allow), Return(NoSuchRequest)];
    }

    // A datagram can be sent to any socket without a connection.
    private static Instruction[] UnixStreams(uint action)
    {
        const uint Unix = 1;
        const uint Stream = 1;
        const uint Type = 0xF;
        return
        [
            LoadArgument(0),
            .. Unless(Unix, Deny),
            LoadArgument(1),
            Mask(Type),
            .. If(Stream, action),
            Return(Deny),
        ];
    }

    // Landlock limits signals only since Linux 6.12, and a filter cannot distinguish the program's children from Dr's. The first process may get
    // any signal, and the group those that end it. SIGURG, with which PostgreSQL wakes its processes, is ignored by default.
    private static Instruction[] HarmlessSignals()
    {
        const uint OwnGroup = 0;
        const uint NoSignal = 0;
        const uint Urgent = 23;
        return
        [
            LoadArgument(0),
            .. If((uint)Environment.ProcessId, Allow),
            .. If(OwnGroup, [LoadArgument(1), .. IfAny([Kernel.Quit, Kernel.Kill], Allow), Return(Deny)]),
            LoadArgument(1),
            .. IfAny([NoSignal, Urgent], Allow),
            Return(Deny),
        ];
    }

    private static Instruction Load(uint offset) => new(0x20, 0, 0, offset);

    // Its lower half. The kernel ignores the upper half of all arguments that are checked here.
    private static Instruction LoadArgument(uint index) => Load(Arguments + (index * sizeof(ulong)));

    private static Instruction Mask(uint bits) => new(0x54, 0, 0, bits);

    private static Instruction Return(uint action) => new(0x06, 0, 0, action);

    /// <param name="body">Each of its paths returns.</param>
    private static Instruction[] If(uint value, Instruction[] body) =>
        [new(0x15, 0, (byte)body.Length, value), .. body];

    private static Instruction[] If(uint value, uint action) => If(value, [Return(action)]);

    private static IEnumerable<Instruction> IfAny(uint[] values, uint action) =>
        values.SelectMany(value => If(value, action));

    private static Instruction[] Unless(uint value, uint action) => [new(0x15, 1, 0, value), Return(action)];

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Code, byte SkipIfTrue, byte SkipIfFalse, uint Value);
}
