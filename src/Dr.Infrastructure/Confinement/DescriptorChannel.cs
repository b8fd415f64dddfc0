using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Dr.Infrastructure.Confinement;

/// <summary>A pair of sockets, over which the next child process can pass one file descriptor to Dr, see unix(7).</summary>
internal sealed class DescriptorChannel : IDisposable
{
    private const int Unix = 1;
    private const int StreamWithCloseOnExec = 0x80001;
    private const int ReceiveWithCloseOnExec = 0x40000000;

    // FIONCLEX
    private const nuint KeepOnExec = 0x5450;

    private readonly SafeFileHandle _own;

    public DescriptorChannel()
    {
        Span<int> ends = stackalloc int[2];
        Kernel.Require("create a socket pair", Kernel.CreateSocketPair(Unix, StreamWithCloseOnExec, 0, ends));
        _own = new(ends[0], ownsHandle: true);
        ChildEnd = new(ends[1], ownsHandle: true);
        Kernel.Require("share a socket", Kernel.Request(ChildEnd, KeepOnExec, 0));
    }

    /// <summary>Close it as soon as the child has started.</summary>
    public SafeFileHandle ChildEnd { get; }

    /// <summary>For the child.</summary>
    public static void Send(int channel, int descriptor) =>
        Kernel.Require(
            "pass a descriptor to Dr",
            Transfer(descriptor, message => Kernel.SendMessage(channel, message, 0))
        );

    /// <returns>Null if the child has ended without sending one.</returns>
    public SafeFileHandle? Receive() =>
        Transfer(-1, message => Kernel.ReceiveMessage((int)_own.DangerousGetHandle(), message, ReceiveWithCloseOnExec))
            is >= 0
                and var descriptor
            ? new(descriptor, ownsHandle: true)
            : null;

    public void Dispose()
    {
        ChildEnd.Dispose();
        _own.Dispose();
    }

    /// <returns>The descriptor in the message after the call; negative if the call has failed.</returns>
    private static unsafe int Transfer(int descriptor, Func<nint, nint> call)
    {
        byte data = 0;
        var rights = new Rights(descriptor);

        // iovec and msghdr.
        var vector = stackalloc nint[] { (nint)(&data), 1 };
        var message = stackalloc nint[] { 0, 0, (nint)vector, 1, (nint)(&rights), sizeof(Rights), 0 };
        return call((nint)message) == 1 ? rights.Descriptor : -1;
    }

    // cmsghdr with SOL_SOCKET and SCM_RIGHTS.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Rights(long Length, int Level, int Type, int Descriptor)
    {
        public Rights(int descriptor)
            : this(20, 1, 1, descriptor) { }
    }
}
