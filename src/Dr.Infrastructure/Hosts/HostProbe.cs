using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Dr.Infrastructure.Hosts;

/// <summary>Inspects a host without changing anything.</summary>
public sealed partial class HostProbe(IHost host)
{
    /// <summary>
    /// A shell condition: Docker is stopped but its socket still listens, as after <c>systemctl stop docker</c>. Any request would start
    /// Docker, and with it all containers that have a restart policy.
    /// </summary>
    public const string DockerSleeps =
        "{ systemctl is-active -q docker.socket && ! systemctl is-active -q docker.service; } 2>/dev/null";

    private static readonly string s_functions = EmbeddedScript.Read(typeof(HostProbe), "probe-functions.sh");
    private static readonly string s_addressScript = s_functions + "print_addresses";
    private static readonly string s_freeSpaceScript = s_functions + """print_free_space "$1" """;
    private static readonly string s_inspectScript =
        s_functions
        + $"docker_sleeps() {{ {DockerSleeps}; }}\n"
        + EmbeddedScript.Read(typeof(HostProbe), "inspect-host.sh");

    /// <param name="folder">Selects the file system for free space. It need not exist yet.</param>
    public async Task<HostFacts> InspectAsync(string folder, CancellationToken cancellationToken)
    {
        var output = await host.RequireAsync("measure", HostCommand.Shell(s_inspectScript, folder), cancellationToken);
        var lines = Lines(output);
        var space = ParseFreeSpace(lines);
        return new HostFacts(
            (int)Number(lines["cores"].First()),
            Number(lines["memory"].First()) * 1024,
            space.FreeBytes,
            space.FileSystem,
            lines["listen"].Select(Endpoint).ToHashSet()
        )
        {
            FreeInodes = long.TryParse(lines["inodes"].FirstOrDefault(), out var inodes) ? inodes : null,
            Existing = lines["existing"].First(),
            Kernel = lines["kernel"].FirstOrDefault(),
            OperatingSystem = lines["os"].FirstOrDefault(),
            SystemdVersion = int.TryParse(lines["systemd"].FirstOrDefault(), out var version) ? version : null,
            DockerInfo = lines["docker"].Any() ? string.Join('\n', lines["docker"]) : null,
            EtcdData = [.. lines["data"]],
            Addresses = Addresses(lines),
            Holders = Holders(lines["holder"]),
        };
    }

    /// <param name="folder">It need not exist yet.</param>
    public async Task<HostFreeSpace> FreeSpaceAsync(string folder, CancellationToken cancellationToken) =>
        ParseFreeSpace(
            Lines(await host.RequireAsync("measure", HostCommand.Shell(s_freeSpaceScript, folder), cancellationToken))
        );

    /// <summary>The machine's own addresses.</summary>
    public async Task<IReadOnlyList<IPAddress>> AddressesAsync(CancellationToken cancellationToken) =>
        Addresses(
            Lines(await host.RequireAsync("ask for addresses", HostCommand.Shell(s_addressScript), cancellationToken))
        );

    private static HostFreeSpace ParseFreeSpace(ILookup<string, string> lines) =>
        new(Number(lines["free"].First()) * 1024, lines["filesystem"].First());

    private static ILookup<string, string> Lines(string output) =>
        output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(' ', 2))
            .Where(words => words.Length == 2)
            .ToLookup(words => words[0], words => words[1]);

    private static IReadOnlyList<IPAddress> Addresses(ILookup<string, string> lines) =>
        [.. lines["address"].Where(text => IPAddress.TryParse(text, out _)).Select(IPAddress.Parse)];

    // A line is `tcp LISTEN 0 128 *:22 *:* users:(("sshd",pid=1,fd=3))`. The users are missing if the account may not see them.
    private static Dictionary<(bool, int), string> Holders(IEnumerable<string> lines)
    {
        var holders = new Dictionary<(bool, int), string>();
        foreach (var words in lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        {
            if (words.Length > 5 && int.TryParse(words[4].Split(':')[^1], out var port))
            {
                holders[(words[0] == "tcp", port)] = Program().Match(words[^1]) is { Success: true } match
                    ? match.Groups[1].Value
                    : "an unknown program";
            }
        }

        return holders;
    }

    private static long Number(string text) => long.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);

    // why: the kernel prints an address as 32-bit words in the machine's own byte order, a port as a plain hex number
    private static (string Address, int Port) Endpoint(string text)
    {
        var parts = text.Split(':');
        var bytes = Convert.FromHexString(parts[0]);
        for (var word = 0; word < bytes.Length; word += 4)
        {
            bytes.AsSpan(word, 4).Reverse();
        }

        var address = new IPAddress(bytes);
        address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
        var any = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
        return (any ? "*" : address.ToString(), Convert.ToInt32(parts[1], 16));
    }

    [GeneratedRegex("^users:\\(\\(\"([^\"]+)\"", RegexOptions.CultureInvariant)]
    private static partial Regex Program();
}
