using Dr.EndToEnd.Tests.Kit;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.EndToEnd.Tests;

/// <summary>The programs with credentials from the AWS chain. MinIO is both the store and STS.</summary>
public sealed class CredentialChainTests(SharedMinio shared)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Keys_with_a_trailing_newline_work()
    {
        await using var stage = await CreateAsync();
        stage.Environment["AWS_ACCESS_KEY_ID"] = $"{RadosGateway.UserAccessKey}\n";
        stage.Environment["AWS_SECRET_ACCESS_KEY"] = $"{RadosGateway.UserSecretKey}\r\n";

        (await stage.Restore("list").RunAsync(Cancellation)).AssertExitCode(0);
    }

    [Fact]
    public async Task A_profile_assumes_its_role()
    {
        await using var stage = await CreateAsync();
        var role = "[role]\nrole_arn = arn:aws:iam::123456789012:role/dr\nsource_profile = default\n";
        await File.WriteAllTextAsync(stage.File("credentials"), S3TestStores.OwnersProfile + role, Cancellation);
        stage.Environment["AWS_PROFILE"] = "role";

        (await stage.Restore("list").RunAsync(Cancellation)).AssertExitCode(0);
    }

    [Fact]
    public async Task A_web_identity_is_sent_to_sts_and_its_refusal_is_explained()
    {
        await using var stage = await CreateAsync();
        await File.WriteAllTextAsync(stage.File("token"), "token-of-the-pod", Cancellation);
        stage.Environment["AWS_WEB_IDENTITY_TOKEN_FILE"] = stage.File("token");
        stage.Environment["AWS_ROLE_ARN"] = "arn:aws:iam::123456789012:role/dr";

        (await stage.Restore("list").RunAsync(Cancellation)).AssertError(1, "no credentials", "trust policy");
    }

    [Theory]
    [InlineData("AWSSDK.SSO")]
    [InlineData("AWSSDK.SSOOIDC")]
    public void The_assemblies_for_sso_are_shipped(string assembly)
    {
        var program =
            File.ResolveLinkTarget(ProgramCall.Restore, returnFinalTarget: true)?.FullName ?? ProgramCall.Restore;

        Assert.NotEmpty(
            Directory.GetFiles(Path.GetDirectoryName(program)!, $"{assembly}.dll", SearchOption.AllDirectories)
        );
    }

    private async Task<Stage> CreateAsync()
    {
        var bucket = await S3TestStores.BucketAsync(await shared.GetAsync(), objectLock: false, Cancellation);
        var stage = Stage.Create(["http://127.0.0.1:1"]);
        stage.Configure(settings => settings.InBucket(bucket.Bucket, bucket.Endpoint!));
        stage.Environment["AWS_ACCESS_KEY_ID"] = "";
        stage.Environment["AWS_SECRET_ACCESS_KEY"] = "";
        stage.Environment["AWS_SHARED_CREDENTIALS_FILE"] = stage.File("credentials");
        stage.Environment["AWS_REGION"] = "us-east-1";
        stage.Environment["AWS_ENDPOINT_URL_STS"] = $"{bucket.Endpoint}";
        return stage;
    }
}
