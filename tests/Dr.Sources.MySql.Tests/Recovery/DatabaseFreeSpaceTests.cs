using Dr.Infrastructure.Hosts;
using Dr.Sources.MySql.Capture;
using Dr.Sources.MySql.Client;
using Dr.Sources.MySql.Recovery.Preflight;

namespace Dr.Sources.MySql.Tests.Recovery;

/// <summary>Free space for a database is checked only on the machine that runs its server.</summary>
public sealed class DatabaseFreeSpaceTests
{
    [Theory]
    [InlineData("", "/tmp", true)]
    [InlineData("-of-another", "/tmp", false)]
    [InlineData("", "/tmp/of/a/container", false)]
    public async Task Free_space_is_checked_only_on_the_machine_of_the_server(
        string behindTheName,
        string folder,
        bool isKnown
    )
    {
        var stop = TestContext.Current.CancellationToken;
        var name = (await File.ReadAllTextAsync("/proc/sys/kernel/hostname", stop)).Trim();
        var survey = new ServerSurvey
        {
            Flavour = ServerFlavour.Parse("10.11.11-MariaDB", ""),
            Variables = new Dictionary<string, string> { ["hostname"] = name + behindTheName, ["datadir"] = folder },
            Grants = Grants.Parse([]),
            Replication = [],
        };

        var free = await new DatabaseFreeSpace([new LocalHost("db", TimeProvider.System)]).FreeBytesAsync(survey, stop);

        Assert.Equal(isKnown, free > 0);
    }
}
