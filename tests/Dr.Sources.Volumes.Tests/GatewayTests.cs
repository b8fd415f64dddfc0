using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Randomness;
using Dr.Sources.Volumes.Gateway;
using Dr.Stores;
using Dr.Testing.Servers;
using Dr.Testing.Stores;

namespace Dr.Sources.Volumes.Tests;

public sealed class GatewayTests : IAsyncDisposable
{
    private static readonly byte[] s_content = [1, 2, 3, 4];
    private static readonly string s_id = Convert.ToHexStringLower(SHA256.HashData(s_content));

    private readonly InMemoryObjectStore _store = new();
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<ResticGateway> _gateways = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_node_can_add_and_read_data_and_cannot_delete_or_replace_anything()
    {
        var gateway = Open(_store, GatewayRights.Append);

        Assert.Equal(HttpStatusCode.OK, await SendAsync(gateway, HttpMethod.Post, $"data/{s_id}", s_content));
        Assert.Equal(HttpStatusCode.OK, await SendAsync(gateway, HttpMethod.Post, $"data/{s_id}", s_content));
        Assert.Equal(HttpStatusCode.OK, await SendAsync(gateway, HttpMethod.Get, $"data/{s_id}"));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(gateway, HttpMethod.Delete, $"data/{s_id}"));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(gateway, HttpMethod.Post, $"data/{s_id}", [9]));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(gateway, HttpMethod.Post, $"index/{s_id}", [9]));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(gateway, HttpMethod.Post, $"keys/{s_id}", s_content));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(gateway, HttpMethod.Post, "config", s_content));
        Assert.Equal(HttpStatusCode.NotFound, await SendAsync(gateway, HttpMethod.Post, $"points/{s_id}", s_content));
        Assert.Equal(HttpStatusCode.OK, await SendAsync(gateway, HttpMethod.Post, $"locks/{s_id}", s_content));

        gateway.ThrowIfFailed();
        var stored = Assert.Single(await _store.ListAsync("", Cancellation).ToListAsync(Cancellation));
        Assert.Equal(($"dr/prod/volumes/data/{s_id[..2]}/{s_id}", 4), ($"{stored.Key}", stored.Size));
    }

    [Fact]
    public async Task A_reader_cannot_write_and_its_credential_opens_no_other_gateway()
    {
        var (reading, writing) = (Open(_store, _ => GatewayRights.Read), Open(_store, GatewayRights.Append));

        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(reading, HttpMethod.Post, $"data/{s_id}", s_content));
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            await SendAsync(writing, HttpMethod.Post, $"data/{s_id}", s_content, reading.Token)
        );
        Assert.Empty(await _store.ListAsync("", Cancellation).ToListAsync(Cancellation));
    }

    [Fact]
    public async Task An_upload_that_ends_early_is_not_acknowledged_and_stores_nothing()
    {
        // The configuration has no digest in its name, so only its length shows that it is incomplete.
        var gateway = Open(
            _store,
            writer => GatewayRights.Append(writer) with { Types = [ResticFile.Configuration.Type] }
        );
        var login = Convert.ToBase64String(Encoding.ASCII.GetBytes($"dr:{gateway.Token}"));
        using var client = new TcpClient("127.0.0.1", gateway.Port);
        var stream = client.GetStream();

        await stream.WriteAsync(
            Encoding.ASCII.GetBytes(
                $"POST /config HTTP/1.1\r\nHost: 127.0.0.1:1\r\nAuthorization: Basic {login}\r\nContent-Length: 9\r\n\r\nhalf"
            ),
            Cancellation
        );
        client.Client.Shutdown(SocketShutdown.Send);
        using var response = new StreamReader(stream);

        Assert.StartsWith("HTTP/1.1 503", await response.ReadLineAsync(Cancellation), StringComparison.Ordinal);
        gateway.ThrowIfFailed();
        Assert.Empty(await _store.ListAsync("", Cancellation).ToListAsync(Cancellation));
    }

    [Fact]
    public async Task A_store_that_returns_other_bytes_than_were_sent_fails_the_run()
    {
        _store.Overwrite(ObjectKey.Parse($"dr/prod/volumes/index/{s_id}"), [1, 2, 3, 5]);
        var gateway = Open(_store, GatewayRights.Append);

        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(gateway, HttpMethod.Post, $"index/{s_id}", s_content));
        Assert.True(Assert.Throws<IntegrityException>(gateway.ThrowIfFailed).IsStoreFault);
    }

    [Fact]
    public async Task No_index_is_stored_after_a_large_pack_that_the_store_has_changed()
    {
        var pack = RandomNumberGenerator.GetBytes(ResticWriter.LargeFile);
        var id = Convert.ToHexStringLower(SHA256.HashData(pack));
        _store.Overwrite(ObjectKey.Parse($"dr/prod/volumes/data/{id[..2]}/{id}"), pack[1..]);
        var gateway = Open(_store, GatewayRights.Append);

        await SendAsync(gateway, HttpMethod.Post, $"data/{id}", pack);

        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(gateway, HttpMethod.Post, $"index/{s_id}", s_content));
        Assert.True(Assert.Throws<IntegrityException>(gateway.ThrowIfFailed).IsStoreFault);
    }

    [Theory]
    [InlineData("keys")]
    [InlineData("index")]
    public async Task Nothing_is_written_after_another_repository_was_mounted_at_the_same_path(string type)
    {
        using var folder = TestFolder.Create("gateway");
        var store = new FileSystemObjectStore(
            new FileSystemStoreOptions { Root = folder.Path },
            TimeProvider.System,
            new SystemRandomSource()
        );
        var configuration = ObjectKey.Parse("dr/prod/volumes/config");
        using var first = new MemoryStream([1]);
        using var second = new MemoryStream([2]);
        await (type == "keys" ? Task.CompletedTask : store.PutAsync(configuration, first, Cancellation));
        var gateway = Open(store, writer => new GatewayRights(writer, [type]));
        await SendAsync(gateway, HttpMethod.Get, "config");
        await store.DeleteAsync(configuration, Cancellation);
        await store.PutAsync(configuration, second, Cancellation);

        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(gateway, HttpMethod.Post, $"{type}/{s_id}", s_content));
        Assert.Throws<DrException>(gateway.ThrowIfFailed);
        Assert.Equal(
            configuration,
            Assert.Single(await store.ListAsync("", Cancellation).ToListAsync(Cancellation)).Key
        );
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await Task.WhenAll(_gateways.Select(gateway => gateway.DisposeAsync().AsTask()));
    }

    private ResticGateway Open(IObjectStore store, Func<ResticWriter, GatewayRights> rights)
    {
        var files = new ResticFiles(store, new StoreLayout("dr", ClusterName.Parse("prod")), "volumes");
        _gateways.Add(new ResticGateway(files, rights(new ResticWriter(store, files)), new SystemRandomSource()));
        return _gateways[^1];
    }

    private async Task<HttpStatusCode> SendAsync(
        ResticGateway gateway,
        HttpMethod method,
        string path,
        byte[]? body = null,
        string? token = null
    )
    {
        using var request = new HttpRequestMessage(method, $"http://127.0.0.1:{gateway.Port}/{path}")
        {
            Content = body is null ? null : new ByteArrayContent(body),
        };
        request.Headers.Authorization = new(
            "Basic",
            Convert.ToBase64String(Encoding.ASCII.GetBytes($"dr:{token ?? gateway.Token}"))
        );
        using var response = await _client.SendAsync(request, Cancellation);
        return response.StatusCode;
    }
}
