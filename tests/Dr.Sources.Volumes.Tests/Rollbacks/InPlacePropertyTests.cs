using System.Globalization;
using Dr.Sources.Volumes.Tests.Databases;
using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Rollbacks;

/// <summary>Random trees are set back in place. What differs before the stop is staged, and what changes during it is not.</summary>
/// <remarks>DR_SEED chooses other trees.</remarks>
public sealed class InPlacePropertyTests(SharedApiServer servers) : RollbackSite(servers)
{
    private const string Outside = "find outside -printf '%p %y %s %n %m %U %T@ %C@\\n' | sort";

    private static readonly string[] s_claims = ["one", "two", "three", "mounted"];

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(int.Parse(Environment.GetEnvironmentVariable("DR_SEED") ?? "1", provider: null), 6)];

    [Theory, Slow]
    [MemberData(nameof(Seeds))]
    public async Task The_result_equals_a_restore_into_an_empty_directory_and_nothing_outside_changes(int seed)
    {
        await using var disk = await LoopDisk.MountAsync(Fixture, "mounted", "400M");
        await Fixture.ShellAsync("mkdir -p outside/{c,d}/{c,d}; echo kept | tee outside/{.,c,d}/{a,b}");
        foreach (var claim in s_claims)
        {
            await Fixture.AddAsync(claim);
        }

        App.Claims = s_claims;
        await ChangeAsync(seed, 1, count: 80);
        await Fixture.BackUpAsync();
        var (wanted, outside) = (await DescribeAsync(), await Fixture.ShellAsync(Outside));
        await ChangeAsync(seed, 2, count: 25);
        await Fixture.UseAsync("one");
        var replaced = "";
        App.Stop = async () =>
        {
            await ChangeAsync(seed, 3, count: 25);
            await Fixture.DeleteAsync("pod/user");
            replaced = await DescribeAsync();
        };

        await RollBackAsync(0);
        var (inPlace, blocks) = (await DescribeAsync(), await CountBlocksAsync());
        await UndoAsync(0);
        var undone = await DescribeAsync();
        await EmptyAsync();
        App.Undoes = null;
        await RollBackAsync(0);

        var (fresh, freshBlocks) = (await DescribeAsync(), await CountBlocksAsync());
        var left = await Fixture.ShellAsync("find . -name '.dr-*' -o -name '*.before-*' -o -name '*.list'");

        // .NET cannot delete a file whose name is not UTF-8.
        await EmptyAsync();

        Assert.Equal(wanted, inPlace);
        Assert.Equal(replaced, undone);
        Assert.Equal(fresh, inPlace);
        Assert.InRange(blocks, 1, freshBlocks * 1.15);
        Assert.Equal(outside, await Fixture.ShellAsync(Outside));
        Assert.Empty(left);
    }

    private Task<string> EmptyAsync() => Fixture.ShellAsync($"find {string.Join(' ', s_claims)} -mindepth 1 -delete");

    private Task<string> ChangeAsync(int seed, int round, int count) =>
        Fixture.ShellAsync(
            string.Join(
                '\n',
                s_claims.Select(
                    (claim, index) =>
                        $"{Lab.Root}/tests/Dr.Sources.Volumes.Tests/Rollbacks/random-tree.sh {claim} {seed}{round}{index} {count} $PWD/outside"
                )
            )
        );

    // The listing shows what differs. Staging changes the time of a mounted root.
    private async Task<string> DescribeAsync() =>
        await Fixture.ShellAsync(
            $$"""
            for claim in {{string.Join(' ', s_claims)}}; do
              find $claim -mindepth 1 -name '.dr-restore-*' -prune -o -printf '%p %y %m %U:%G %T@ %l' ! -type d -printf ' %s %n' -false -o -printf '\0' | sort -z | cat -v | sed 's/\^@/\n/g'
              stat -c '%a %u:%g' $claim
              (cd $claim; find . -mindepth 1 -maxdepth 1 ! -name '.dr-restore-*' -print0 | sort -z |
                tar --null -T - --sort=name --numeric-owner --xattrs --pax-option=exthdr.name=x,delete=atime,delete=ctime -c | sha256sum)
            done
            """
        );

    private async Task<double> CountBlocksAsync() =>
        double.Parse(
            await Fixture.ShellAsync($"du -sc {string.Join(' ', s_claims)} | tail -n 1 | cut -f 1"),
            CultureInfo.InvariantCulture
        );
}
