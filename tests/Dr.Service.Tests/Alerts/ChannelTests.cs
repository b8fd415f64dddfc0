using System.Text.Json.Nodes;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Service.Alerts;
using Dr.Service.Alerts.Channels;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;
using Microsoft.Extensions.Time.Testing;

namespace Dr.Service.Tests.Alerts;

/// <summary>What arrives on real servers.</summary>
public sealed class ChannelTests : IDisposable
{
    private static readonly DateTimeOffset s_since = TimeProvider.System.GetUtcNow().AddMinutes(-20);

    private static readonly Alert s_alert = new(
        Severity.Critical,
        "work.backup-failed",
        "production",
        "backup of production failed: <no> connection",
        "check the network"
    );

    private readonly TestFolder _folder = TestFolder.Create("channels");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Alertmanager_keeps_an_alert_open_until_it_is_resolved()
    {
        await using var server = await AlertmanagerServer.StartAsync();
        using var channels = Channels($"alertmanager: {{ urlFile: {Secret("url", server.Url)} }}");
        var channel = Assert.Single(channels.Channels);

        await channel.ReachAsync(CancellationToken.None);
        Assert.Empty(await server.AlertsAsync());
        await channel.SendAsync([new Notice(s_alert, s_since, null)], CancellationToken.None);

        var alert = Assert.Single(await server.AlertsAsync())!;
        Assert.Equal("production", alert["labels"]!["cluster"]!.GetValue<string>());
        Assert.Equal("critical", alert["labels"]!["severity"]!.GetValue<string>());
        Assert.Equal(
            "https://docs.example.org/runbooks/alerts.md#work-failed",
            alert["annotations"]!["runbook_url"]!.GetValue<string>()
        );
        // why: the alert must stay open if the service dies
        Assert.True(alert["endsAt"]!.GetValue<DateTimeOffset>() > s_since.AddDays(2));
        await channel.SendAsync([new Notice(s_alert, s_since, s_since.AddMinutes(5))], CancellationToken.None);
        Assert.Empty(await server.AlertsAsync());
    }

    [Fact]
    public async Task Alertmanager_has_an_alert_for_each_application()
    {
        await using var server = await AlertmanagerServer.StartAsync();
        using var channels = Channels($"alertmanager: {{ urlFile: {Secret("url", server.Url)} }}");
        var search = new Notice(s_alert with { Application = "search" }, s_since, null);
        var shop = new Notice(s_alert with { Application = "shop" }, s_since, null);

        await channels.Channels[0].SendAsync([search, shop], CancellationToken.None);

        Assert.Equal(
            ["search", "shop"],
            (await server.AlertsAsync()).Select(alert => $"{alert!["labels"]!["application"]}").Order()
        );
    }

    [Fact]
    public async Task Alertmanager_keeps_no_second_alert_open_after_a_downgrade()
    {
        await using var server = await AlertmanagerServer.StartAsync();
        // the clocks of two machines are never the same
        var ahead = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddMinutes(1));
        using var channels = Channels($"alertmanager: {{ urlFile: {Secret("url", server.Url)} }}", ahead);
        var channel = channels.Channels[0];
        var before = new Notice(s_alert, s_since, null);
        var less = before with { Alert = s_alert with { Severity = Severity.Warning }, ReportedAs = Severity.Critical };

        await channel.SendAsync([before], CancellationToken.None);
        await channel.SendAsync([less], CancellationToken.None);

        var open = Assert.Single(await server.AlertsAsync())!;
        Assert.Equal("warning", open["labels"]!["severity"]!.GetValue<string>());
    }

    [Theory]
    [InlineData(587, "startTls")]
    [InlineData(465, "implicit")]
    public async Task Mail_arrives_over_tls_after_a_login_and_includes_the_next_step(int port, string tls)
    {
        await using var server = await MailServer.StartAsync();
        var mail =
            $"email: {{ host: {server.Host}, port: {port}, tls: {tls}, ca: {server.AuthorityFile}, user: {MailServer.User}, "
            + "passwordFile: PW, from: dr@example.org, to: [ops@example.org, boss@example.org] }";
        using var channels = Channels(mail.Replace("PW", Secret("right", MailServer.Password)));
        using var wrong = Channels(mail.Replace("PW", Secret("wrong", "canary-wrong")));

        Assert.Equal($"{server.Host} accepts the login", await channels.Channels[0].ReachAsync(CancellationToken.None));
        await channels.Channels[0].SendAsync([new Notice(s_alert, s_since, null)], CancellationToken.None);
        var refused = await Assert.ThrowsAsync<DrException>(() =>
            wrong.Channels[0].SendAsync([new Notice(s_alert, s_since, null)], CancellationToken.None)
        );

        var arrived = Assert.Single(server.Mails);
        Assert.Contains("Subject: [dr] critical: production, work.backup-failed", arrived, StringComparison.Ordinal);
        Assert.Contains("boss@example.org", arrived, StringComparison.Ordinal);
        Assert.Contains("next step: check the network", arrived, StringComparison.Ordinal);
        Assert.Contains("runbook: https://docs.example.org/runbooks/alerts.md", arrived, StringComparison.Ordinal);
        Assert.Contains("the server refuses the login", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("canary", refused.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rejected_address_does_not_block_mail_to_the_other_recipients()
    {
        await using var server = await MailServer.StartAsync();
        var mail =
            $"email: {{ host: {server.Host}, ca: {server.AuthorityFile}, user: {MailServer.User}, "
            + $"passwordFile: {Secret("pw", MailServer.Password)}, from: dr@example.org, to: [TO] }}";
        using var some = Channels(mail.Replace("TO", $"{MailServer.Refused}, ops@example.org"));
        using var none = Channels(mail.Replace("TO", MailServer.Refused));

        await some.Channels[0].SendAsync([new Notice(s_alert, s_since, null)], CancellationToken.None);
        var refused = await Assert.ThrowsAsync<DrException>(() =>
            none.Channels[0].SendAsync([new Notice(s_alert, s_since, null)], CancellationToken.None)
        );

        Assert.Contains("X-RcptTo: ops@example.org\n", Assert.Single(server.Mails), StringComparison.Ordinal);
        Assert.Contains("no such user", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mail_to_a_deferred_address_is_retried_a_limited_number_of_times()
    {
        await using var server = await MailServer.StartAsync();
        using var channels = Channels(
            $"email: {{ host: {server.Host}, ca: {server.AuthorityFile}, user: {MailServer.User}, passwordFile: "
                + $"{Secret("pw", MailServer.Password)}, from: dr@example.org, to: [{MailServer.PutOff}, ops@example.org] }}"
        );

        for (var attempt = 1; attempt <= 4; attempt++)
        {
            var late = await Assert.ThrowsAsync<DrException>(SendAsync);
            Assert.Contains("452: mailbox full", late.Message, StringComparison.Ordinal);
        }

        await SendAsync();
        Assert.Equal(5, server.Mails.Count);

        Task SendAsync() =>
            channels.Channels[0].SendAsync([new Notice(s_alert, s_since, null)], CancellationToken.None);
    }

    [Fact]
    public async Task An_untrusted_server_gets_neither_password_nor_mail()
    {
        await using var server = await MailServer.StartAsync();
        using var channels = Channels(
            $"email: {{ host: {server.Host}, user: {MailServer.User}, passwordFile: {Secret("pw", MailServer.Password)}, "
                + "from: dr@example.org, to: [ops@example.org] }"
        );

        var refused = await Assert.ThrowsAsync<DrException>(() =>
            channels.Channels[0].SendAsync([new Notice(s_alert, s_since, null)], CancellationToken.None)
        );

        Assert.Contains("the certificate is not trusted", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_chat_gets_one_message_for_all_alerts_with_markup_escaped()
    {
        await using var server = await HttpRecorder.StartAsync();
        using var channels = Channels($"slack: {{ urlFile: {Secret("url", $"{server.Url}/services/token")} }}");

        await channels
            .Channels[0]
            .SendAsync(
                [new Notice(s_alert, s_since, null), new Notice(s_alert with { Subject = "staging" }, s_since, null)],
                CancellationToken.None
            );

        var message = Assert.Single(server.Requests);
        var text = JsonNode.Parse(message.Body)!["text"]!.GetValue<string>();
        Assert.Equal(("POST", "/services/token"), (message.Method, message.Path));
        Assert.Contains("production, work.backup-failed and 1 more", text, StringComparison.Ordinal);
        Assert.Contains("&lt;no&gt; connection", text, StringComparison.Ordinal);
        Assert.Contains("staging, work.backup-failed", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get", "GET")]
    [InlineData("post", "POST")]
    public async Task A_good_night_pings_the_dead_mans_switch_with_the_configured_method(string method, string arrives)
    {
        await using var server = await HttpRecorder.StartAsync();
        using var channels = Alerts(
            $"heartbeat: {{ urlFile: {Secret("url", $"{server.Url}/beat")}, method: {method} }}"
        );

        await channels.Heartbeat!.BeatAsync(CancellationToken.None);

        var message = Assert.Single(server.Requests);
        Assert.Equal((arrives, "/beat", ""), (message.Method, message.Path, message.Body));
    }

    private string Secret(string name, string text)
    {
        File.WriteAllText(_folder.File(name), text + "\n");
        File.SetUnixFileMode(_folder.File(name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return _folder.File(name);
    }

    private ConfiguredChannels Channels(string kind, TimeProvider? clock = null) =>
        Alerts($"channels: [{{ name: people, {kind} }}]", clock);

    private ConfiguredChannels Alerts(string alerts, TimeProvider? clock = null)
    {
        File.WriteAllText(
            _folder.File("dr.yaml"),
            $$"""
            clusters: [{ name: production }]
            store: { file: { directory: . } }
            alerts:
              runbooks: https://docs.example.org/runbooks/
              {{alerts}}
            """
        );
        var environment = Unattended.At(_folder.Path, clock ?? TimeProvider.System);
        return new ConfiguredChannels(DrConfiguration.Read(_folder.File("dr.yaml"), _ => null), environment);
    }
}
