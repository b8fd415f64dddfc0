using System.Net;
using Dr.Node.Protocol;

namespace Dr.Node.Processes;

/// <summary>Reads the TCP sockets of a process's network namespace.</summary>
internal static class TcpTable
{
    private const string Listening = "0A";

    /// <param name="folder">Of the process, in <c>/proc</c>.</param>
    /// <param name="descriptors">The targets of its descriptors.</param>
    public static List<ListeningPort> ReadListening(string folder, HashSet<string> descriptors)
    {
        string[] tables = [$"{folder}/net/tcp", $"{folder}/net/tcp6"];
        var ports = new List<ListeningPort>();
        foreach (var line in tables.Where(File.Exists).SelectMany(File.ReadLines))
        {
            if (
                line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    is [_, var local, _, Listening, _, _, _, _, _, var inode, ..]
                && descriptors.Contains($"socket:[{inode}]")
                && local.Split(':') is [var address, var port]
            )
            {
                ports.Add(new ListeningPort(AddressOf(address).ToString(), Convert.ToInt32(port, 16)));
            }
        }

        return [.. ports.OrderBy(port => port.Number)];
    }

    // The kernel prints each four bytes as a little-endian number.
    private static IPAddress AddressOf(string hex)
    {
        var address = new IPAddress(Convert.FromHexString(hex).Chunk(4).SelectMany(Enumerable.Reverse).ToArray());
        if (address.Equals(IPAddress.Any))
        {
            return IPAddress.Loopback;
        }

        return address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : address;
    }
}
