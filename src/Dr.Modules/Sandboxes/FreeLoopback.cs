using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Dr.Errors;
using Dr.Randomness;

namespace Dr.Modules.Sandboxes;

/// <summary>Loopback addresses with free ports.</summary>
/// <param name="Addresses">Of 127.0.0.0/8.</param>
/// <param name="Port">The first of <see cref="Ports"/> that are free on each of them.</param>
public sealed record FreeLoopback(IReadOnlyList<string> Addresses, int Port)
{
    /// <summary>For clients, for peers, and for an API server.</summary>
    public const int Ports = 3;

    private const int Attempts = 100;

    // Below the ephemeral port range, so that no outgoing connection takes one in the meantime.
    private const int FirstPort = 20_000;

    /// <exception cref="DrException">There are none.</exception>
    public static FreeLoopback Find(int count, IRandomSource random)
    {
        Span<byte> chance = stackalloc byte[4];
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            random.Fill(chance);
            var net = $"127.{64 + (chance[0] % 128)}.{chance[1]}";
            var port = FirstPort + (BinaryPrimitives.ReadUInt16LittleEndian(chance[2..]) % 10_000);
            var found = new FreeLoopback([.. Enumerable.Range(1, count).Select(number => $"{net}.{number}")], port);
            if (
                found.Addresses.All(address =>
                    Enumerable.Range(port, Ports).All(candidate => IsFree(address, candidate))
                )
            )
            {
                return found;
            }
        }

        throw new DrException(
            ErrorCode.Failed,
            "cannot find free ports on this machine's loopback addresses",
            "see what listens on all addresses: `ss -ltn`"
        );
    }

    private static bool IsFree(string address, int port)
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Parse(address), port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
