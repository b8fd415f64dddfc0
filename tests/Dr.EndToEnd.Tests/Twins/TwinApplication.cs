namespace Dr.EndToEnd.Tests.Twins;

/// <summary>The same application in the cluster that Dr protects, and in the twin, where no mistake happens.</summary>
internal sealed class TwinApplication(Installation inProtected, Installation inTwin)
{
    // why: the controllers need about a second; work that is still pending after this time is reported as a difference
    private static readonly TimeSpan s_settleTimeout = TimeSpan.FromSeconds(45);

    private int _version = 1;

    public Installation Protected => inProtected;

    /// <summary>Installs three revisions. This is also the control: without a mistake, the clusters must be equal.</summary>
    public async Task InstallAsync()
    {
        await InBothAsync(installation => installation.InstallAsync());
        await UpgradeAsync();
        await UpgradeAsync();
        var differences = await CompareAsync();
        if (differences.Count > 0)
        {
            throw new InvalidOperationException(
                $"{inProtected.Name} differs without a mistake:\n{string.Join('\n', differences)}"
            );
        }
    }

    public Task UpgradeAsync()
    {
        var version = ++_version;
        return InBothAsync(installation => installation.UpgradeAsync(version));
    }

    public async Task<IReadOnlyList<Difference>> CompareAsync()
    {
        var states = await Task.WhenAll(SettleAsync(inProtected), SettleAsync(inTwin));
        return Difference.Between(states[0], states[1]);
    }

    /// <summary>Makes an ordinary change in both clusters, to an object that is the same in both. Returns the object's id.</summary>
    public async Task<string> EditAsync(Random random)
    {
        var state = await ApplicationState.ReadAsync(inProtected.Server, inProtected.Name);
        var affected = Difference.Between(state, await SettleAsync(inTwin));
        var untouched = state
            .Objects.Where(item => !item.IsDerived && !item.IsHelmRecord)
            .Where(item => item.Name is not ("default" or "kube-root-ca.crt"))
            .Where(item => !affected.Any(difference => (difference.Kind, difference.Name) == (item.Kind, item.Name)))
            .OrderBy(item => item.Id, StringComparer.Ordinal)
            .ToList();
        var edited = untouched[random.Next(untouched.Count)];
        var patch =
            edited.Kind == "ConfigMap"
                ? $$"""{"data": {"note": "{{random.Next()}}"} }"""
                : $$"""{"metadata": {"annotations": {"note": "{{random.Next()}}"} } }""";
        await InBothAsync(installation => installation.Server.PatchAsync(edited.Path, "kubectl-edit", patch));
        return edited.Id;
    }

    /// <summary>Creates and changes objects beside the Helm release, in both clusters.</summary>
    public Task WorkBesideReleaseAsync() =>
        InBothAsync(async installation =>
        {
            var maps = ResourceType.In(installation.Name, "ConfigMap").Collection;
            await installation.Server.PostAsync(
                maps,
                "kubectl-create",
                $$"""{"metadata": {"name": "note-{{_version}}"} }"""
            );
            await installation.Server.PatchAsync(
                $"{maps}/worker-settings",
                "kubectl-edit",
                $$"""{"data": {"note": "{{_version}}"} }"""
            );
        });

    private static Task<ApplicationState> SettleAsync(Installation installation) =>
        installation.PollAsync(state => !state.PendingWork.Any(), s_settleTimeout);

    private Task InBothAsync(Func<Installation, Task> action) => Task.WhenAll(action(inProtected), action(inTwin));
}
