using Dr.Errors;
using Dr.Runs;
using Dr.Service.Queues;
using Dr.Service.Tests.Alerts;
using Dr.Service.Tests.Running;
using Dr.Service.Work;
using Dr.Testing.CommandLine;
using Dr.Testing.Servers;

namespace Dr.Service.Tests.Telemetry;

/// <summary>No output for users or machines contains a secret, even when every channel fails.</summary>
public sealed class SecrecyTests
{
    private const string Canary = "canary";

    [Fact]
    public async Task No_secret_is_in_a_log_a_metric_a_trace_or_an_alert()
    {
        await using var server = await HttpRecorder.StartAsync();
        var host = new Uri(server.Url).Authority;
        var state = "";
        var metrics = "";
        await using (var lab = new HostLab("secrecy"))
        {
            lab.Programs.WriteSecret("chat-url", $"{server.Url}/404/{Canary}-chat\n");
            lab.Programs.WriteSecret("good-url", server.Url);
            lab.Programs.WriteSecret("mail-password", $"{Canary}-mail\n");
            lab.Programs.Variables["MANAGER_URL"] = $"http://{Canary}-user:{Canary}-password@{host}/500";
            lab.Programs.Variables["BEAT_URL"] = $"{server.Url}/302/{Canary}-beat";
            lab.Programs.Variables["WRONG_URL"] = $"{Canary}-without-scheme";
            lab.Programs.Variables["OTEL_EXPORTER_OTLP_ENDPOINT"] = server.Url;
            lab.Programs.Variables["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf";
            lab.Programs.Variables["OTEL_EXPORTER_OTLP_HEADERS"] = $"authorization={Canary}-collector";
            await lab.StartAsync(Alerts);

            var work = lab.Begin(JobKind.Backup);
            work.Report(new RunEvent("etcd/snapshot.db", RunEventKind.Started, "snapshot"));
            work.Report(new RunEvent("etcd/snapshot.db", RunEventKind.Failed, "no connection"));
            lab.End(work, new JobResult(ErrorCode.Failed, "no member answers", "check the network"));
            string[] channels = ["chat", "manager", "mail", "wrong", "good"];
            await lab.PassUntilAsync(
                "every channel was tried and the good one was told",
                () =>
                    Task.FromResult(
                        channels[..4]
                            .All(name => lab.Log.Contains($"delivery to {name} failed", StringComparison.Ordinal))
                            && server.Requests.Any(message =>
                                message.Body.Contains("is failing:", StringComparison.Ordinal)
                            )
                    )
            );
            metrics = await lab.MetricsAsync();
            state = await File.ReadAllTextAsync(lab.Programs.PathOf("state/alerts.json"));
            await lab.Host.StopAsync();
            Assert.DoesNotContain(Canary, lab.Log, StringComparison.OrdinalIgnoreCase);
            Assert.Contains("\"event\":1102", lab.Log, StringComparison.Ordinal);
            Assert.Contains("answered 404", lab.Log, StringComparison.Ordinal);
        }

        Assert.Contains("dr_alert_channel_up", metrics, StringComparison.Ordinal);
        Assert.DoesNotContain(Canary, metrics + state, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(
            server.Requests,
            message => message.Body.Contains(Canary, StringComparison.OrdinalIgnoreCase)
        );
        // the messages did arrive
        Assert.Contains(server.Requests, message => message.Path == $"/404/{Canary}-chat");
        // why: the spans of one trace may come in several parts
        var traces = server.Requests.Where(message => message.Path == "/v1/traces").ToList();
        Assert.Contains(traces, trace => trace.Body.Contains("etcd/snapshot.db", StringComparison.Ordinal));
        Assert.All(traces, trace => Assert.Contains($"{Canary}-collector", trace.Headers, StringComparison.Ordinal));
        Assert.Contains(
            server.Requests,
            message => message.Path == "/v1/metrics" && message.Body.Contains("dr_build_info")
        );
    }

    [Theory]
    [InlineData(
        "[http://127.0.0.1:1]",
        "[http://127.0.0.1:1]\n      user: dr\n      passwordFile: password",
        "etcd production"
    )]
    [InlineData(
        "etcd:\n      endpoints: [http://127.0.0.1:1]",
        "mysql: {host: 127.0.0.1, port: 1, user: dr, passwordFile: password}",
        "mysql 127.0.0.1:1"
    )]
    // the server responds with the bucket's name as its status, and echoes the whole request
    [InlineData("file:\n    directory: store", "s3: {bucket: '403', endpoint: SERVER, pathStyle: true}", "store s3")]
    public async Task No_secret_of_an_unusable_source_or_store_is_revealed(string from, string to, string reported)
    {
        // why: the store's library reads its credentials from there
        Environment.SetEnvironmentVariable("AWS_ACCESS_KEY_ID", "dr");
        Environment.SetEnvironmentVariable("AWS_SECRET_ACCESS_KEY", $"{Canary}-key");
        Environment.SetEnvironmentVariable("AWS_SESSION_TOKEN", $"{Canary}-session");
        await using var server = await HttpRecorder.StartAsync();
        using var lab = new ProgramFixture("secrecy-work");
        lab.WriteSecret("password", $"{Canary}-password\n");
        lab.Reconfigure(from, to.Replace("SERVER", server.Url));
        lab.Reconfigure("state: state", "state: state\nservice: {listen: 'http://127.0.0.1:0'}");
        using var log = new StringWriter();
        var pages = "";
        await using (var service = await RunningService.StartWholeAsync(lab, log))
        {
            service.Get<JobQueue>().RunNow(lab.Points.Layout.Cluster, JobKind.Check);
            await service.UntilAsync(
                "it was checked",
                running => running.Ended.Any(done => done.Item.Kind == JobKind.Check)
            );
            foreach (var path in new[] { "/", "/clusters/production", "/work", "/metrics", "/api/v1/clusters" })
            {
                pages += await service.ReadPageAsync(path);
            }
        }

        // the queue page shows errors with their causes in the same way
        (lab.Clock, lab.Variables["DR_DEBUG"]) = (TimeProvider.System, "1");
        var backup = await lab.RunAsync(ServiceProgram.RunAsync, "backup", "production");

        Assert.Contains(reported, log.ToString(), StringComparison.Ordinal);
        Assert.Contains(reported, pages, StringComparison.Ordinal);
        Assert.Contains("   at Dr.", backup.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(Canary, log + pages + backup.Error, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task The_shared_database_password_is_not_revealed_when_the_service_runs_without_the_database()
    {
        using var lab = new ProgramFixture("secrecy-alone");
        lab.WriteSecret("database", $"Host=127.0.0.1;Port=1;Username=dr;Password={Canary}");
        lab.Reconfigure("state: state", "state: state\nservice: {listen: 'http://127.0.0.1:0', database: database}");
        await using var service = ServiceProcess.Start("dr-service.dll", lab.Folder, "run");
        await Waiting.UntilAsync(
            "it says why it is alone",
            Waiting.WaitTimeout,
            _ => Task.FromResult(service.HasLogged("127.0.0.1:1")),
            CancellationToken.None
        );

        var (_, text) = await service.EndAsync(Signals.Terminate);

        Assert.DoesNotContain(Canary, text, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task The_shared_database_password_is_not_revealed_when_the_service_cannot_read_it()
    {
        using var lab = new ProgramFixture("secrecy-database");
        lab.WriteSecret("database", $"Host=127.0.0.1;Pasword={Canary}");
        lab.Reconfigure("state: state", "state: state\nservice: {database: database}");
        lab.Variables["DR_DEBUG"] = "1";

        var run = await lab.RunAsync(ServiceProgram.RunAsync, "run");

        Assert.NotEqual(0, run.ExitCode);
        Assert.Contains(lab.PathOf("database"), run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(Canary, run.Out + run.Error, StringComparison.OrdinalIgnoreCase);
    }

    private static string Alerts =>
        """
            alerts:
              patience: 1m
              channels:
                - name: chat
                  slack: { urlFile: chat-url }
                - name: manager
                  alertmanager: { urlFile: env:MANAGER_URL }
                - name: mail
                  email:
                    { host: 127.0.0.1, port: 1, user: dr, passwordFile: mail-password, from: dr@example.org, to: [ops@example.org] }
                - name: wrong
                  slack: { urlFile: env:WRONG_URL }
                - name: good
                  slack: { urlFile: good-url }
              heartbeat:
                urlFile: env:BEAT_URL

            """;
}
