using Dr.Infrastructure.Hosts;

namespace Dr.Infrastructure.Tests.Hosts;

public sealed class InstalledUnitTests
{
    [Theory]
    [InlineData("/usr/bin/etcd $DAEMON_ARGS", "/usr/bin/etcd|--snapshot-count|5|--pre-vote")]
    [InlineData("/usr/bin/etcd --name ${ETCD_NAME} --cors=$$x", "/usr/bin/etcd|--name|node 1|--cors=$x")]
    [InlineData("/usr/bin/etcd --log={\"a\":1}", "/usr/bin/etcd|--log={\"a\":1}")]
    [InlineData(
        "/bin/bash -c GOMAXPROCS=$(nproc) /usr/bin/etcd --name=\"${ETCD_NAME}\"",
        "/bin/bash|-c|GOMAXPROCS=$(nproc)|/usr/bin/etcd|--name=node 1"
    )]
    public void Variables_in_the_command_are_expanded(string argv, string words)
    {
        var unit = InstalledUnit.Parse(
            $$"""
            ExecStart={ path=/usr/bin/etcd ; argv[]={{argv}} ; ignore_errors=no ; start_time=[n/a] }
            Environment=ETCD_NAME=default "DAEMON_ARGS=--snapshot-count 5 --pre-vote"
            LoadState=loaded

            ETCD_NAME="node 1"
            """
        );

        Assert.Equal(words.Split('|'), unit!.Command);
    }

    [Theory]
    [InlineData("A=b", "b")]
    [InlineData("  A = b  \r\nB=c", "b")]
    [InlineData("# it's old\n#A=old\nA='b \"c\"'\n;A=old", "b \"c\"")]
    [InlineData("A=\"b \\\"c\\\"\"", "b \"c\"")]
    [InlineData("A=b,\\\nc", "b,c")]
    [InlineData("A=old\n\nA=", "")]
    public void An_environment_file_is_read_as_systemd_reads_it(string file, string value) =>
        Assert.Equal(value, InstalledUnit.Parse($"LoadState=loaded\n\n{file}")!.Environment["A"]);

    [Theory]
    [InlineData("")]
    [InlineData("LoadState=not-found\n\n")]
    [InlineData("LoadState=masked\n\n")]
    public void A_unit_that_is_not_loaded_is_not_found(string output) => Assert.Null(InstalledUnit.Parse(output));
}
