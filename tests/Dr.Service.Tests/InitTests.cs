using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Infrastructure.S3;
using Dr.Sources.Keys.Capture;
using Dr.Sources.Kubernetes.Capture;
using Dr.Sources.MySql.Capture;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests;

/// <summary>A first-time user in an empty folder.</summary>
public sealed partial class InitTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("service-init") { Clock = TimeProvider.System };

    public InitTests()
    {
        File.Delete(_fixture.PathOf("dr.yaml"));
        _fixture.Variables["XDG_STATE_HOME"] = _fixture.PathOf("state");
    }

    [Fact]
    public async Task From_an_empty_folder_each_message_gives_the_next_step_until_a_backup_can_be_taken()
    {
        await using var cluster = await EtcdCluster.StartAsync(new EtcdClusterOptions { Members = 1, Tls = true });

        AssertError(
            await RunAsync("check"),
            2,
            "there is no configuration file",
            "create a file with `dr-service init`"
        );
        _fixture.Write("dr.yaml", "\n");
        Assert.Equal(0, (await RunAsync("init")).ExitCode);
        AssertError(
            await RunAsync("check"),
            2,
            "has 3 mistakes",
            "one such line for each member",
            "a folder that exists"
        );
        var keys = (await RunAsync("keygen", "--json")).Json;
        FillIn("<https:", cluster.Endpoints[0]);
        FillIn("<the recipient", (string)keys["identity"]!["recipient"]!);
        FillIn("<a folder", "store");
        AssertError(await RunAsync("check"), 2, "keys/etcd-ca.pem: there is no such file", "--etcd-cafile");
        Copy(cluster.Certificates!.AuthorityFile, "keys/etcd-ca.pem");
        Copy(cluster.Certificates!.CertificateFile, "keys/etcd-client.pem");
        Copy(cluster.Certificates!.KeyFile, "keys/etcd-client.key");
        File.SetUnixFileMode(_fixture.PathOf("keys/etcd-client.key"), UnixFileMode.UserRead);

        var check = await RunAsync("check");

        Assert.True(check.ExitCode == 0, check.ToString());
        Assert.Contains("A backup can be made.", check.Out, StringComparison.Ordinal);
        Assert.Contains("Run `dr-service backup production` now", check.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_commented_out_option_can_be_enabled()
    {
        await RunAsync("init");
        FillIn("<https:", "https://10.0.0.11:2379");
        FillIn("<the recipient", _fixture.Points.Identity.Recipient.ToString());
        FillIn("<age1", _fixture.Points.Identity.Recipient.ToString());
        var text = await File.ReadAllTextAsync(_fixture.PathOf("dr.yaml"));
        var all = SwitchedOff().Replace(FolderStore().Replace(text, ""), "$1");
        _fixture.Write("dr.yaml", all);

        var read = DrConfiguration.Read(_fixture.PathOf("dr.yaml"), _ => null);

        var only = Assert.Single(read.Clusters);
        Assert.Equal("recovery-points", ((S3StoreOptions)read.Store.Settings).Bucket);
        Assert.NotNull(only.Source<MySqlOptions>());
        Assert.NotNull(only.Source<ObjectOptions>());
        Assert.NotNull(only.Source<KeyCaptureOptions>());
        Assert.Single(read.Identities);
        Assert.Equal(new ClusterOptions { Name = only.Name }.Objective, only.Objective);
    }

    // On hardened machines, root's umask makes new files unreadable for other users.
    [Fact]
    public async Task The_generated_configuration_is_readable_by_any_service_user()
    {
        _fixture.WriteSecret("dr.yaml", "");

        await RunAsync("init");

        Assert.True(File.GetUnixFileMode(_fixture.PathOf("dr.yaml")).HasFlag(UnixFileMode.OtherRead));
    }

    [Theory]
    [InlineData("dr.yaml")]
    [InlineData(".")]
    public async Task An_edited_configuration_is_never_overwritten(string to)
    {
        _fixture.Write("dr.yaml", "precious");

        var run = await RunAsync("init", "--to", to);

        AssertError(run, 2, "will not overwrite", "use the existing file");
        Assert.Equal("precious", await File.ReadAllTextAsync(_fixture.PathOf("dr.yaml")));
    }

    [Theory]
    [InlineData("", "dr.yaml is empty", "`dr-service init --to")]
    [InlineData(" \n", "dr.yaml is empty", "`dr-service init --to")]
    [InlineData("clusters: []\nstore: {file: {directory: store}}", "'clusters' has no cluster", "")]
    [InlineData("cluster: [{name: a}]", "did you mean 'clusters'?", "'store' is missing")]
    [InlineData("clusters: {name: a}\nstore: {file: {directory: store}}", "must be a list", "- name:")]
    [InlineData("clusters:\n\t- name: a", "line 2: not valid YAML", "tab")]
    [InlineData("clusters: [{name: a}]\nstore: {prefix: dr", "line 2: not valid YAML", "'}'")]
    [InlineData("clusters:\n- name: a\n  mysql:\n  # user: dr", "line 3: 'clusters[0].mysql' is empty", "without #")]
    [InlineData("clusters: [{name: Production_1}]", "is not a valid cluster name", "use 1 to 63 characters")]
    public async Task A_failed_init_is_reported_with_the_next_step(string text, string what, string how)
    {
        _fixture.Write("dr.yaml", text);

        AssertError(await RunAsync("check"), 2, what, how);
    }

    public void Dispose() => _fixture.Dispose();

    private static void AssertError(ProgramRun run, int code, params string[] words)
    {
        Assert.True(run.ExitCode == code, run.ToString());
        Assert.All(words, word => Assert.Contains(word, run.Out + run.Error, StringComparison.Ordinal));
    }

    private void Copy(string from, string to) => File.Copy(from, _fixture.PathOf(to));

    private void FillIn(string begins, string value) =>
        _fixture.Write(
            "dr.yaml",
            Regex.Replace(File.ReadAllText(_fixture.PathOf("dr.yaml")), $"{Regex.Escape(begins)}[^>]*>", value)
        );

    private Task<ProgramRun> RunAsync(params string[] arguments) =>
        _fixture.RunAsync(ServiceProgram.RunAsync, arguments);

    [GeneratedRegex(@"^( *)#(?=\w|  )", RegexOptions.Multiline)]
    private static partial Regex SwitchedOff();

    [GeneratedRegex(@"^  file:\n(?:    .*\n)+", RegexOptions.Multiline)]
    private static partial Regex FolderStore();
}
