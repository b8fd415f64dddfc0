using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Alerts;

public sealed class ChannelCheckTests : IDisposable
{
    private readonly ProgramFixture _fixture = new("channel-check");

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task Check_reaches_every_channel_and_sends_a_test_alert_only_on_request()
    {
        await using var server = await HttpRecorder.StartAsync();
        _fixture.WriteSecret("chat", $"{server.Url}/services/x");
        _fixture.WriteSecret("withdrawn", $"{server.Url}/404/x");
        _fixture.Write(
            "dr.yaml",
            $$"""
            {{_fixture.Configuration}}
            alerts:
              channels:
                - name: chat
                  slack: { urlFile: chat }
                - name: old-chat
                  slack: { urlFile: withdrawn }
            """
        );

        var quiet = await _fixture.RunAsync(ServiceProgram.RunAsync, "check");

        Assert.Matches(@"(?m)^ok +alert channel +chat +127\.0\.0\.1 answers", quiet.Out);
        Assert.All(server.Requests, message => Assert.Equal("HEAD", message.Method));
        Assert.DoesNotContain("alerts.no-channel", quiet.Out, StringComparison.Ordinal);

        var loud = await _fixture.RunAsync(ServiceProgram.RunAsync, "check", "--send-test-alert");

        Assert.Matches(@"(?m)^ok +alert channel +chat +sent a test alert", loud.Out);
        Assert.Matches(@"alerts\.channel-failing +old-chat: the chat's webhook at 127\.0\.0\.1 answered 404", loud.Out);
        Assert.Contains(
            "nothing is wrong: alerts for production are sent here",
            Assert.Single(server.Requests, message => message.Path == "/services/x").Body,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_test_alert_expires_within_an_hour()
    {
        await using var server = await AlertmanagerServer.StartAsync();
        _fixture.Clock = TimeProvider.System;
        _fixture.WriteSecret("url", server.Url);
        _fixture.Write(
            "dr.yaml",
            $$"""
            {{_fixture.Configuration}}
            alerts:
              channels:
                - name: on-call
                  alertmanager: { urlFile: url }
            """
        );

        await _fixture.RunAsync(ServiceProgram.RunAsync, "check", "--send-test-alert");

        var test = Assert.Single(await server.AlertsAsync())!;
        Assert.True(test["endsAt"]!.GetValue<DateTimeOffset>() < TimeProvider.System.GetUtcNow().AddHours(1));
    }
}
