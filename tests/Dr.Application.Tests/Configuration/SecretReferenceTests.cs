using Dr.Errors;
using Dr.Infrastructure.Files;
using Dr.Testing.Servers;

namespace Dr.Application.Tests.Configuration;

public sealed class SecretReferenceTests : IDisposable
{
    private const UnixFileMode OwnerAndGroup = UnixFileMode.UserRead | UnixFileMode.GroupRead;
    private readonly TestFolder _folder = TestFolder.Create("secrets");

    public SecretReferenceTests() =>
        Environment.SetEnvironmentVariable(SecretReference.CredentialsVariable, _folder.SubFolder("credentials"));

    [Fact]
    public void A_credential_that_a_service_manager_hands_over_to_a_group_is_read() =>
        Assert.Equal("secret", Read(Write("credentials/key", OwnerAndGroup)));

    [Theory]
    [InlineData("credentials/new.key", "LoadCredential=new.key:")]
    [InlineData("new.key", "correct the path")]
    public void A_missing_secret_is_reported_with_the_next_step(string name, string hint)
    {
        var error = Assert.Throws<KeyException>(() => Read(_folder.File(name)));

        Assert.Contains(hint, error.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("key", OwnerAndGroup)]
    [InlineData("credentials/key", OwnerAndGroup | UnixFileMode.OtherRead)]
    public void A_secret_that_others_can_read_is_refused_in_any_location(string name, UnixFileMode mode)
    {
        var error = Assert.Throws<KeyException>(() => Read(Write(name, mode)));

        Assert.Contains("other users can read it", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(UnixFileMode.UserRead, true)]
    [InlineData(OwnerAndGroup, false)]
    public void A_link_has_the_permissions_of_its_target(UnixFileMode mode, bool isRead)
    {
        // as the kubelet lays out the keys of a Secret
        Directory.CreateDirectory(_folder.File("first"));
        Write("first/key", mode);
        File.CreateSymbolicLink(_folder.File("..data"), "first");
        File.CreateSymbolicLink(_folder.File("key"), "..data/key");

        Assert.Equal(isRead, Record.Exception(() => Read(_folder.File("key"))) is null);
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(SecretReference.CredentialsVariable, null);
        _folder.Dispose();
    }

    private string Write(string name, UnixFileMode mode)
    {
        File.WriteAllText(_folder.File(name), "secret");
        File.SetUnixFileMode(_folder.File(name), mode);
        return _folder.File(name);
    }

    private static string Read(string path) =>
        SecretReference.Parse(path, "/etc/dr/dr.yaml").ReadText("the key", _ => null);
}
