using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests;

public sealed class KeygenTests : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private readonly ProgramFixture _fixture = new("service-keygen");

    [Fact]
    public async Task Private_keys_are_for_their_owner_only_and_never_printed()
    {
        var run = await RunAsync("keygen", "--to", "keys");

        Assert.Equal(0, run.ExitCode);
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(_fixture.PathOf("keys/signing.key")));
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(_fixture.PathOf("keys/identity.age")));
        Assert.Equal(OwnerOnly | UnixFileMode.UserExecute, File.GetUnixFileMode(_fixture.PathOf("keys")));
        Assert.DoesNotContain("AGE-SECRET-KEY", run.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("PRIVATE", run.ToString(), StringComparison.Ordinal);
        Assert.Contains("Escrow the identity now", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stock_tools_read_the_keys_as_we_print_them()
    {
        var keys = (await RunAsync("keygen", "--to", "keys", "--json")).Json;

        var age = await StockTools.RunAsync(StockTools.AgeKeygen, ["-y", _fixture.PathOf("keys/identity.age")]);
        var openssl = await StockTools.RunAsync(
            StockTools.OpenSsl,
            ["pkey", "-pubout", "-in", _fixture.PathOf("keys/signing.key")]
        );

        Assert.Equal(keys["identity"]!["recipient"]!.GetValue<string>(), age.Output.Trim());
        Assert.Equal(await File.ReadAllTextAsync(_fixture.PathOf("keys/signing.pub.pem")), openssl.Output);
    }

    [Theory]
    [InlineData("signing.key")]
    [InlineData("signing.pub.pem")]
    [InlineData("identity.age")]
    public async Task A_key_that_exists_is_never_overwritten_and_none_is_written_beside_it(string existing)
    {
        Directory.CreateDirectory(_fixture.PathOf("keys"));
        _fixture.Write($"keys/{existing}", "precious");

        var run = await RunAsync("keygen", "--to", "keys");

        Assert.Equal(2, run.ExitCode);
        Assert.Equal("precious", await File.ReadAllTextAsync(_fixture.PathOf($"keys/{existing}")));
        Assert.Single(Directory.GetFiles(_fixture.PathOf("keys")));
    }

    [Theory]
    [InlineData("keygen", "signing.pub.pem/keys")]
    [InlineData("init", "signing.pub.pem/dr.yaml")]
    public async Task An_unwritable_folder_is_a_usage_error(string command, string to)
    {
        // why: tests run as root, which can write anywhere except below a file
        var run = await RunAsync(command, "--to", to);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("a writable folder with --to", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Either_kind_of_key_can_be_generated_alone_and_both_only_flags_together_are_refused()
    {
        Assert.Equal(0, (await RunAsync("keygen", "--to", "one", "--identity-only")).ExitCode);
        Assert.Equal(0, (await RunAsync("keygen", "--to", "two", "--signing-only")).ExitCode);
        Assert.Equal(2, (await RunAsync("keygen", "--to", "three", "--signing-only", "--identity-only")).ExitCode);

        Assert.Equal(["identity.age"], Names("one"));
        Assert.Equal(["signing.key", "signing.pub.pem"], Names("two"));
        Assert.False(Directory.Exists(_fixture.PathOf("three")));
    }

    [Fact]
    public async Task Keygen_advises_keeping_the_identity_of_the_nightly_proof_on_this_machine() =>
        Assert.Contains(
            "keep it here, as keys/prover.age",
            (await RunAsync("keygen", "--identity-only", "--to", "prover")).Out,
            StringComparison.Ordinal
        );

    [Fact]
    public async Task Keygen_advises_updating_the_safe_for_a_new_signing_key() =>
        Assert.Contains("to the safe", (await RunAsync("keygen", "--signing-only")).Out, StringComparison.Ordinal);

    public void Dispose() => _fixture.Dispose();

    private IEnumerable<string?> Names(string folder) =>
        Directory.GetFiles(_fixture.PathOf(folder)).Select(Path.GetFileName).Order(StringComparer.Ordinal);

    private Task<ProgramRun> RunAsync(params string[] arguments) =>
        _fixture.RunAsync(ServiceProgram.RunAsync, arguments);
}
