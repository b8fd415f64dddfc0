using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Dr.Infrastructure.Confinement;

/// <summary>A seccomp filter that keeps this thread and its children off the network and in one process group, see seccomp(2).</summary>
internal static class SystemCallFilter
{
    // Offsets in seccomp_data.
    private const uint Number = 0;
    private const uint Abi = 4;
    private const uint FirstArgument = 16;

    private const uint Allow = 0x7FFF0000;
    private const uint ReturnZero = 0x00050000;
    private const uint Deny = ReturnZero + 13; // EACCES

    private const uint UnixSockets = 1;
    private const uint X32Calls = 0x40000000;

    // An io_uring can create sockets without the system call.
    private const uint IoUringSetup = 425;

    public static unsafe void Install(bool mayConnect)
    {
        var (abi, socket, connect, setsid, setpgid) = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => (0xC000003Eu, 41u, 42u, 112u, 109u),
            Architecture.Arm64 => (0xC00000B7u, 198u, 203u, 157u, 154u),
            var other => throw new Win32Exception($"Dr has no system call filter for {other}"),
        };
        Instruction[] filter =
        [
            Load(Abi),
            .. Unless(abi, Deny),
            Load(Number),
            new(0x35, 0, 1, X32Calls),
            Return(Deny),
            .. If(IoUringSetup, Deny),
            .. If(connect, mayConnect ? Allow : Deny),
            // PostgreSQL requires that these succeed.
            .. If(setsid, ReturnZero),
            .. If(setpgid, ReturnZero),
            .. Unless(socket, Allow),
            Load(FirstArgument),
            .. If(UnixSockets, Allow),
            Return(Deny),
        ];
        fixed (Instruction* first = filter)
        {
            var program = stackalloc nint[] { filter.Length, (nint)first };
            Kernel.Require("install a system call filter", Kernel.Control(Kernel.Seccomp, 2, (nint)program, 0, 0));
        }
    }

    private static Instruction Load(uint offset) => new(0x20, 0, 0, offset);

    private static Instruction Return(uint action) => new(0x06, 0, 0, action);

    private static Instruction[] If(uint value, uint action) => [new(0x15, 0, 1, value), Return(action)];

    private static Instruction[] Unless(uint value, uint action) => [new(0x15, 1, 0, value), Return(action)];

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Code, byte SkipIfTrue, byte SkipIfFalse, uint Value);
}
