using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Dr.Infrastructure.Confinement;

/// <summary>
/// Answers each socket(2) of a confined client with a socket that is already connected to its server, see seccomp_unotify(2). A filter
/// cannot read the address in connect(2), so a client that may connect could reach any socket of this machine.
/// </summary>
internal static unsafe class SocketBroker
{
    // SECCOMP_IOCTL_NOTIF_RECV, _SEND and _ADDFD.
    private const nuint ReceiveCall = 0xC0502100;
    private const nuint SendResult = 0xC0182101;
    private const nuint AddDescriptor = 0x40182103;

    // In seccomp_notif, in words of 64 bits.
    private const int CallSize = 10;
    private const int SecondArgument = 5;

    private const uint NonBlocking = 0x800;
    private const uint CloseOnExec = 0x80000;
    private const short Readable = 1;
    private const int ConnectionRefused = -111;

    /// <summary>Blocks until the client has ended, or until it is cancelled.</summary>
    /// <param name="server">The path of its socket.</param>
    public static void Serve(SafeFileHandle listener, string server, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var entry = new PollEntry((int)listener.DangerousGetHandle(), Readable, 0);
            if (Kernel.Poll((nint)(&entry), 1, milliseconds: 100) <= 0)
            {
                continue;
            }

            if ((entry.Happened & Readable) == 0)
            {
                return;
            }

            Respond(listener, server);
        }
    }

    // Each request fails if the caller has been interrupted meanwhile.
    private static void Respond(SafeFileHandle listener, string server)
    {
        var call = stackalloc ulong[CallSize];
        new Span<ulong>(call, CallSize).Clear();
        if (Kernel.Request(listener, ReceiveCall, (nint)call) == 0)
        {
            var descriptor = Connect(listener, call[0], (uint)call[SecondArgument], server);
            var result = descriptor < 0 ? new Result(call[0], 0, ConnectionRefused, 0) : new(call[0], descriptor, 0, 0);
            _ = Kernel.Request(listener, SendResult, (nint)(&result));
        }
    }

    /// <returns>The descriptor in the client; negative if it has not got one.</returns>
    private static int Connect(SafeFileHandle listener, ulong call, uint type, string server)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(server));
        }
        catch (SocketException)
        {
            return -1;
        }

        socket.Blocking = (type & NonBlocking) == 0;
        var added = new AddedDescriptor(call, 0, (int)socket.Handle, 0, type & CloseOnExec);
        return Kernel.Request(listener, AddDescriptor, (nint)(&added));
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollEntry(int Descriptor, short Wanted, short Happened);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Result(ulong Call, long Value, int Error, uint Flags);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct AddedDescriptor(ulong Call, uint Flags, int Source, int Target, uint TargetFlags);
}
