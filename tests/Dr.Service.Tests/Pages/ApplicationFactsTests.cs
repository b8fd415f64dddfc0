using System.Text.Json.Nodes;
using Dr.Findings;

namespace Dr.Service.Tests.Pages;

/// <summary>What the status and the pages say of applications is what was checked.</summary>
public sealed class ApplicationFactsTests : IAsyncLifetime
{
    private const string Cluster = "/clusters/production";
    private const string Shop = $"{Cluster}/applications/shop";

    private readonly PageFixture _pages = new();
    private readonly ApplicationSite _site;

    public ApplicationFactsTests() => _site = new(_pages.Programs);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _pages.DisposeAsync();

    [Fact]
    public async Task A_deleted_application_has_its_date_and_its_restore_command()
    {
        var last = await _site.AddPointAsync([
            _site.Claim("shop/data"),
            _site.Claim("shop/db"),
            _site.Claim("blog/data"),
        ]);
        await _site.AddPointAsync([_site.Claim("blog/data")]);
        await _pages.StartAsync();

        var expected = $"(?s)kept until 2026-12-22.*dr-restore restore namespace/shop --from {last.Id}";
        Assert.Matches(
            $"(?s)1 of 1 application protected.*Deleted applications.*{expected}",
            await _site.StatusAsync(0)
        );
        Assert.Matches(
            $"(?s)shop in production: DELETED.*100.0 MiB.*{expected}",
            await _site.StatusAsync(3, "-n", "shop")
        );
        Assert.Matches($"(?s)Deleted applications.*{expected}", await _pages.ReadAsync(Cluster));
        Assert.Matches($"(?s)>Deleted<.*{expected}", await _pages.ReadAsync(Shop));
        Assert.Equal("shop", $"{JsonNode.Parse(await _pages.ReadAsync($"/api/v1{Cluster}"))!["deleted"]![0]!["name"]}");
    }

    [Fact]
    public async Task A_claim_that_exists_again_is_not_listed_as_gone()
    {
        await _site.AddPointAsync([_site.Claim("shop/data"), _site.Claim("shop/old")]);
        await _site.AddPointAsync([_site.Claim("shop/data") with { Uid = "new" }]);
        await _pages.StartAsync();

        const string Expected =
            "(?s)Gone, and still restorable.*shop/old.*Earlier states of existing claims.*shop/data";
        Assert.Matches(Expected, await _site.StatusAsync(0));
        Assert.Matches(Expected, await _pages.ReadAsync(Cluster));
    }

    [Fact]
    public async Task A_backup_after_the_deletion_of_the_claims_is_not_offered()
    {
        var point = await _site.AddPointAsync([_site.Claim("shop/data")]);
        await _site.AddCaptureAsync("shop");

        var report = JsonNode.Parse(await _site.StatusAsync(3, "-n", "shop", "--json"))!;

        Assert.Equal($"{point.Id}", $"{Assert.Single(report["timeline"]!["backups"]!.AsArray())!["point"]}");
    }

    [Fact]
    public async Task A_claim_that_was_backed_up_after_a_partial_point_is_not_called_unprotected()
    {
        await _site.AddPointAsync(
            [_site.Claim("shop/data") with { IsStale = true }],
            new(Severity.Warning, Codes.Volumes.NotCaptured, "shop/data", "its node is down"),
            new(Severity.Warning, Codes.Volumes.NotProtected, "blog/disk", "its type is block")
        );
        await _site.AddCaptureAsync("shop", _site.Claim("shop/data"));
        await _pages.StartAsync();

        Assert.Matches("\nnot protected +volumes:blog/disk\n", await _site.StatusAsync(3));
        Assert.Contains("Not protected: volumes:blog/disk.", await _pages.ReadAsync("/"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(43, false, "43 s", "at least 43 s")]
    [InlineData(5, false, "8 s + start", "at least 8 s")]
    [InlineData(3000, true, "8 s + start", "at least 8 s")]
    public async Task The_restore_time_is_that_of_a_slower_rollback_or_is_marked_as_incomplete(
        int seconds,
        bool isResumed,
        string ofShop,
        string ofCluster
    )
    {
        await _site.AddPointAsync([_site.Claim("shop/data")]);
        _site.AddRollback("shop", seconds, isResumed);
        await _pages.StartAsync();

        var status = await _site.StatusAsync(0);
        var json = JsonNode.Parse(await _site.StatusAsync(0, "-n", "shop", "--json"))!["application"]!;

        Assert.Contains($"ago   {ofShop}  ", status, StringComparison.Ordinal);
        Assert.Contains($"  {ofCluster} (", status, StringComparison.Ordinal);
        Assert.Contains(
            $"<dd>{ofShop}</dd>",
            System.Net.WebUtility.HtmlDecode(await _pages.ReadAsync(Shop)),
            StringComparison.Ordinal
        );
        Assert.Contains($"That takes {ofCluster}.", await _pages.ReadAsync("/"), StringComparison.Ordinal);
        Assert.Equal(8, (double)json["restoreSeconds"]!);
        Assert.Equal(isResumed ? null : seconds, (double?)json["rollbackSeconds"]);
    }

    [Fact]
    public async Task The_loss_on_the_page_counts_from_a_backup_that_the_last_poll_has_not_seen()
    {
        await _site.AddPointAsync([_site.Claim("shop/data")]);
        await _pages.StartAsync();
        await _site.AddCaptureAsync("shop", _site.Claim("shop/data"));

        using var visitor = _pages.Visitor();
        var page = await visitor.GetStringAsync(Shop, TestContext.Current.CancellationToken);

        Assert.Matches("(?s)Loss now</dt><dd>5 s<.*>5 s ago<", page);
    }

    [Fact]
    public async Task Backups_that_are_only_on_this_machine_are_named_without_a_finding()
    {
        await _site.AddPointAsync([_site.Claim("shop/data")]);
        await _pages.StartAsync();

        const string Expected = "passed a test restore, but are only on this machine.*\nAdd a copy";
        var api = JsonNode.Parse(await _pages.ReadAsync($"/api/v1{Cluster}"))!;
        Assert.Matches(Expected, await _site.StatusAsync(0));
        Assert.Matches(Expected, await _pages.ReadAsync("/"));
        Assert.Matches(Expected, await _pages.ReadAsync(Cluster));
        Assert.Equal(("protected", true), ($"{api["standing"]}", (bool)api["isOnlyOnThisMachine"]!));
        Assert.Empty(api["findings"]!.AsArray());
    }

    [Fact]
    public async Task Without_access_to_the_cluster_the_status_is_that_of_the_store()
    {
        _pages.Programs.Reconfigure("    recipients:", "    volumes: {kubeconfig: missing.conf}\n    recipients:");
        await _site.AddPointAsync([_site.Claim("shop/data")]);

        Assert.Contains("1 of 1 application protected", await _site.StatusAsync(0), StringComparison.Ordinal);
    }
}
