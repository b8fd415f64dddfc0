using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Dr.Infrastructure.S3;
using Dr.Stores;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Infrastructure.Tests.S3;

/// <summary>Encryption, a private CA, and responses that differ between servers.</summary>
public sealed class S3SettingsTests(SharedMinio shared)
{
    private static readonly byte[] s_large = StoreExtensions.SomeBytes(6 << 20);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(S3EncryptionMode.S3, null, "AES256")]
    [InlineData(S3EncryptionMode.Kms, MinioServer.KmsKey, "aws:kms")]
    public async Task Small_and_large_objects_are_encrypted_on_the_server(
        S3EncryptionMode mode,
        string? key,
        string method
    )
    {
        var options = await BucketAsync() with { Encryption = new S3Encryption(mode, key) };
        using var store = S3TestStores.Open(options);
        using var client = S3TestStores.Client(options.Endpoint!);

        foreach (var (name, content) in new[] { ("small", new byte[] { 1 }), ("large", s_large) })
        {
            await store.PutAsync(name, content, Cancellation);

            StoreExtensions.AssertSame(content, await store.ReadAsync(name, Cancellation));
            var stored = await client.GetObjectMetadataAsync(options.Bucket, name, Cancellation);
            Assert.Equal(method, stored.ServerSideEncryptionMethod?.Value);
        }
    }

    [Fact]
    public async Task Only_the_configured_authority_is_trusted()
    {
        using var folder = TestFolder.Create("s3-ca");
        var own = TestCertificates.Create(folder.SubFolder("own"), ["127.0.0.1"]);
        var other = TestCertificates.Create(folder.SubFolder("other"), ["127.0.0.1"]);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var plain = await BucketAsync();
        var options = plain with { Endpoint = new Uri($"https://{listener.LocalEndpoint}") };
        _ = TerminateTlsAsync(listener, own, plain.Endpoint!);
        using var trusting = S3TestStores.Open(options with { Ca = own.AuthorityFile });
        using var refusing = S3TestStores.Open(options with { Ca = other.AuthorityFile });

        await trusting.PutAsync("one", [1], Cancellation);
        var refusal = await Assert.ThrowsAsync<StoreException>(() => refusing.ReadAsync("one", Cancellation));

        Assert.Equal([1], await trusting.ReadAsync("one", Cancellation));
        Assert.Contains("store.s3.ca", refusal.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_conflict_on_completing_an_upload_is_not_retried_and_other_retries_are_reported()
    {
        var direct = await BucketAsync();
        await using var proxy = FaultProxy.BeforeHttp(direct.Endpoint!);
        var retries = new List<string>();
        using var store = S3TestStores.Open(
            direct with
            {
                Endpoint = new Uri($"http://{proxy.Address}"),
                Retry = direct.Retry with { OnRetry = retries.Add },
            }
        );
        proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.ServiceUnavailable,
                when: request => request.Target.Contains("?uploads", StringComparison.Ordinal)
            )
        );
        proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.Conflict,
                when: request =>
                    request.Method == "POST" && request.Target.Contains("uploadId", StringComparison.Ordinal),
                body: "<Error><Code>ConditionalRequestConflict</Code><Message>conflict</Message></Error>"
            )
        );

        var failure = await Assert.ThrowsAsync<StoreException>(() => store.PutAsync("large", s_large, Cancellation));

        Assert.Equal(StoreErrorKind.Failed, failure.Kind);
        Assert.Contains("503", Assert.Single(retries), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a.json.sig", true)]
    [InlineData("a.json", false)]
    public async Task An_unordered_listing_is_sorted_and_a_repeating_one_is_refused(string first, bool isWhole)
    {
        var direct = await BucketAsync();
        await using var proxy = FaultProxy.BeforeHttp(direct.Endpoint!);
        using var store = S3TestStores.Open(direct with { Endpoint = new Uri($"http://{proxy.Address}") });
        proxy.Add(
            ProxyFault.Answer(
                HttpStatusCode.OK,
                body: $"<ListBucketResult><Contents><Key>{first}</Key></Contents><Contents><Key>a.json</Key></Contents></ListBucketResult>"
            )
        );

        var listing = store
            .ListAsync("", Cancellation)
            .Select(entry => $"{entry.Key}")
            .ToListAsync(Cancellation)
            .AsTask();

        if (isWhole)
        {
            Assert.Equal(["a.json", "a.json.sig"], await listing);
        }
        else
        {
            await Assert.ThrowsAsync<StoreException>(() => listing);
        }
    }

    [Fact]
    public void Parts_for_r2_never_grow()
    {
        var options = new S3StoreOptions
        {
            Bucket = "points",
            Endpoint = new Uri("https://a1.r2.cloudflarestorage.com"),
        };

        Assert.Equal(options.PartSize, PartPlan.SizeOf(PartPlan.MaxParts, options));
    }

    private static async Task TerminateTlsAsync(TcpListener listener, TestCertificates files, Uri server)
    {
        using var certificate = X509Certificate2.CreateFromPemFile(files.ServerCertificateFile, files.ServerKeyFile);
        while (true)
        {
            _ = ForwardAsync(await listener.AcceptTcpClientAsync());
        }

        async Task ForwardAsync(TcpClient accepted)
        {
            using var client = accepted;
            await using var front = new SslStream(client.GetStream());
            await front.AuthenticateAsServerAsync(certificate);
            using var back = new TcpClient(server.Host, server.Port);
            await Task.WhenAny(front.CopyToAsync(back.GetStream()), back.GetStream().CopyToAsync(front));
        }
    }

    private async Task<S3StoreOptions> BucketAsync() =>
        await S3TestStores.BucketAsync(await shared.GetAsync(), objectLock: false, Cancellation);
}
