using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Dr.Service.Alerts.Channels;

/// <summary>The channels configured in dr.yaml. Owns their connections.</summary>
internal sealed class ConfiguredChannels : IDisposable
{
    private readonly List<Webhook> _webhooks = [];
    private readonly ProgramEnvironment _environment;
    private readonly AlertOptions _options;
    private readonly ILogger _logger;

    public ConfiguredChannels(
        DrConfiguration configuration,
        ProgramEnvironment environment,
        ILogger<ConfiguredChannels>? logger = null
    )
    {
        _logger = logger ?? NullLogger<ConfiguredChannels>.Instance;
        _environment = environment;
        _options = configuration.Alerts;
        Channels = [.. _options.Channels.Select(channel => Open(channel, NoticeText.For(configuration)))];
        Heartbeat = _options.Heartbeat is { } heartbeat
            ? new WebHeartbeat(Open("the dead-man's switch", heartbeat.Webhook), heartbeat.Post)
            : null;
    }

    public IReadOnlyList<IAlertChannel> Channels { get; }

    public IHeartbeat? Heartbeat { get; }

    public void Dispose() => _webhooks.ForEach(webhook => webhook.Dispose());

    private IAlertChannel Open(AlertChannelOptions options, NoticeText text) =>
        options switch
        {
            { Alertmanager: { } manager } => new AlertmanagerChannel(
                options,
                Open("Alertmanager", manager),
                text,
                _environment.Clock
            ),
            { Slack: { } slack } => new SlackChannel(options, _options.Repeat, Open("the chat's webhook", slack), text),
            { Email: { } email } => new EmailChannel(options, email, _options.Repeat, text, _environment, _logger),
            _ => throw new ArgumentException($"channel {options.Name} has no type", nameof(options)),
        };

    private Webhook Open(string what, WebhookOptions options)
    {
        var webhook = new Webhook(what, options, _environment);
        _webhooks.Add(webhook);
        return webhook;
    }
}
