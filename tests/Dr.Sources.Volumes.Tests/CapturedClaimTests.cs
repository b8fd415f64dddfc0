using Dr.Testing;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

public sealed class CapturedClaimTests(SharedApiServer servers)
{
    [Fact, Slow]
    public async Task A_claim_that_is_newer_than_the_point_is_reported_and_an_undo_takes_the_files_from_before_the_deletion()
    {
        using var fixture = await StartWithObjectsAsync();
        await fixture.AddAsync("data");
        await fixture.BackUpAsync();
        await fixture.ShellAsync("echo before >data/text");
        await fixture.AddAsync("new");
        var before = await fixture.RunAsync(3, $"dr-service backup production -n {fixture.Space} --json");
        await fixture.DeleteAsync("pvc/data");
        await fixture.DeleteAsync($"pv/{fixture.Space}-data");
        await fixture.AddAsync("data");

        var after = await fixture.RunAsync(3, $"dr-service backup production -n {fixture.Space} --json");
        var restore =
            $"dr-restore restore namespace/{fixture.Space} --kubeconfig {(await servers.GetAsync()).Kubeconfig} --dry-run --json";
        var plan = (await fixture.RunAsync(0, $"{restore} --before-deletion")).Json["items"]!.AsArray();

        Assert.Equal(["protection.partial production"], VolumeFixture.Codes(after.Json));
        Assert.Contains(
            plan,
            item => $"{item!["name"]} {item["state"]}" == $"PersistentVolumeClaim/{fixture.Space}/new notRestored"
        );
        Assert.Equal(
            $"{before.Json["snapshots"]![0]!["capturedAt"]}",
            $"{plan.Single(item => $"{item!["part"]}" == "volumes")!["moment"]}"
        );
    }

    [Fact, Slow]
    public async Task Overwriting_a_claim_whose_files_the_point_lacks_is_degraded()
    {
        using var fixture = await StartWithObjectsAsync();
        await fixture.AddAsync("data");
        await fixture.AddAsync("lost");
        await fixture.ShellAsync("rm -r lost");
        await fixture.RunAsync(3, "dr-service backup production");

        var result = await fixture.RunAsync(
            3,
            $"dr-restore restore pvc/lost -n {fixture.Space} --kubeconfig {(await servers.GetAsync()).Kubeconfig} --overwrite --yes --wait 0 --json"
        );

        Assert.Contains($"{fixture.Space}/lost notRestored", VolumeFixture.Rows(result));
    }

    [Fact, Slow]
    public async Task A_deleted_claim_is_older_if_its_last_capture_cannot_be_read()
    {
        using var fixture = await StartWithObjectsAsync();
        await fixture.AddAsync("data");
        await fixture.AddAsync("other");
        await fixture.BackUpAsync();
        fixture.Change("data");
        await fixture.RunAsync(0, $"dr-service backup production --namespace {fixture.Space}");
        await fixture.DeleteAsync("pvc/data");
        await fixture.DeleteAsync($"pv/{fixture.Space}-data");
        await fixture.BackUpAsync();
        Assert.Equal("reached", await PlannedStateAsync());

        await fixture.ShellAsync("truncate -s 9 store/dr/production/volumes/captures/points/*/*manual*");

        Assert.Equal("older", await PlannedStateAsync());

        async Task<string> PlannedStateAsync()
        {
            var plan = await fixture.RunAsync(
                0,
                $"dr-restore restore pvc/data -n {fixture.Space} --kubeconfig {(await servers.GetAsync()).Kubeconfig} --dry-run --json"
            );
            return $"{plan.Json["items"]!.AsArray().Single(item => $"{item!["part"]}" == "volumes")!["state"]}";
        }
    }

    [Fact, Slow]
    public async Task The_configuration_files_of_a_clone_lead_to_the_clone_and_other_addresses_in_files_stop_its_pods()
    {
        using var fixture = await StartWithObjectsAsync();
        var space = fixture.Space;
        await fixture.ShellAsync(
            $"printf '\\nobjects: {{kubeconfig: {(await servers.GetAsync()).Kubeconfig}, volumes: keep, namespaceMapping: {{{space}: {space}-2}}}}' >>inventory.yaml"
        );
        await fixture.AddAsync("data");
        await fixture.KubectlAsync($"-n {space} create service clusterip db --tcp=5432");
        await fixture.ShellAsync(
            $"echo 'db.{space}.svc db.{space},db.{space} /db.{space}' | tee data/app.ini >data/app.log; chown 7 data/*"
        );
        var address = await fixture.KubectlAsync($"-n {space} get service db -o jsonpath={{.spec.clusterIP}}");
        await fixture.ShellAsync(
            $"cd data; cp app.log main.py; echo {address} >ip.ini; echo DB_HOST=db.example.com >.env; echo DB_HOST=db >own.env"
        );
        await fixture.UseAsync("data");
        await fixture.BackUpAsync();
        var original = await fixture.DigestAsync("data");

        var run = await fixture.RunAsync(
            3,
            $"dr-restore run latest --inventory inventory.yaml --only objects,volumes --select namespace/{space} --yes --json"
        );

        Assert.Equal(
            $"db.{space}-2.svc db.{space}-2,db.{space}-2 /db.{space}\n7",
            await fixture.ShellAsync($"cd data-{space}-2; cmp app.log ../data/app.log; cat app.ini; stat -c %u app.ini")
        );
        Assert.Contains("1 file: /app.ini", run.Out, StringComparison.Ordinal);
        Assert.Contains("3 files: /.env (db.example.com), /ip.ini, /main.py", run.Out, StringComparison.Ordinal);
        Assert.NotEmpty(await fixture.KubectlAsync($"-n {space}-2 get pod user -o jsonpath={{.spec.schedulingGates}}"));
        Assert.Equal(original, await fixture.DigestAsync("data"));
    }

    private async Task<VolumeFixture> StartWithObjectsAsync()
    {
        var fixture = await VolumeFixture.StartAsync(servers);
        fixture.AddObjects();
        return fixture;
    }
}
