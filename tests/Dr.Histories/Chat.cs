using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;

namespace Dr.Histories;

/// <summary>The webhook that receives the service's alerts.</summary>
internal sealed class Chat : IDisposable
{
    private readonly HttpListener _listener = new() { Prefixes = { "http://127.0.0.1:9099/" } };

    public ConcurrentQueue<string> Messages { get; } = new();

    public void Start()
    {
        _listener.Start();
        _ = ReceiveAsync();
    }

    public void Dispose() => _listener.Close();

    private async Task ReceiveAsync()
    {
        while (_listener.IsListening)
        {
            var context = await _listener.GetContextAsync();
            using var reader = new StreamReader(context.Request.InputStream);
            if (await reader.ReadToEndAsync() is [_, ..] body)
            {
                Messages.Enqueue($"{JsonNode.Parse(body)!["text"]}");
            }

            context.Response.Close();
        }
    }
}
