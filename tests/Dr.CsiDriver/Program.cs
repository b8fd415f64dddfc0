// The node service of the lab's CSI driver, for one kubelet. csi.sh starts it, and does the mounts.
// Usage: Dr.CsiDriver KUBELET_DIRECTORY NODE COMMAND...    runs `COMMAND publish|unpublish VOLUME TARGET` for each such call

using System.Diagnostics;
using Dr.CsiDriver;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Hosting;

var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
builder
    .WebHost.UseKestrelCore()
    .ConfigureKestrel(server =>
        server.ListenUnixSocket($"{args[0]}/lab.sock", listener => listener.Protocols = HttpProtocols.Http2)
    );
var application = builder.Build();
application.Run(AnswerAsync);
await application.StartAsync();
await Task.WhenAny(
    Task.Run(() =>
        Registration.ServeAsync(
            $"{args[0]}/plugins_registry/lab.sock",
            GrpcMessage.Of((1, "CSIPlugin"), (2, "csi.lab.invalid"), (3, "/var/lib/kubelet/lab.sock"), (4, "1.0.0"))
        )
    ),
    application.WaitForShutdownAsync()
);

// The field numbers are those of the CSI specification, and of the kubelet's pluginregistration/v1/api.proto.
async Task AnswerAsync(HttpContext call)
{
    using var body = new MemoryStream();
    await call.Request.Body.CopyToAsync(body);
    var request = GrpcMessage.Read(body.ToArray());
    var answer = call.Request.Path.Value!.Split('/')[^1] switch
    {
        "NodeGetInfo" => GrpcMessage.Of((1, args[1])),
        "NodePublishVolume" => await RunAsync("publish", request[1], request[4]),
        "NodeUnpublishVolume" => await RunAsync("unpublish", request[1], request[2]),
        _ => GrpcMessage.Of(),
    };
    call.Response.ContentType = "application/grpc";
    await call.Response.Body.WriteAsync(answer ?? []);
    call.Response.AppendTrailer("grpc-status", answer is null ? "13" : "0");
}

async Task<byte[]?> RunAsync(params string[] words)
{
    using var process = Process.Start(args[2], [.. args[3..], .. words]);
    await process.WaitForExitAsync();
    return process.ExitCode == 0 ? GrpcMessage.Of() : null;
}
