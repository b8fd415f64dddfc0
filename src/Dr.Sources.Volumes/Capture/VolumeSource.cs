using System.Runtime.ExceptionServices;
using Dr.Capture;
using Dr.Findings;
using Dr.Infrastructure.Wording;
using Dr.Manifests;
using Dr.Modules.Sources;
using Dr.Retention;
using Dr.Runs;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Gives a point the snapshots of the newest capture of each namespace. It copies nothing itself.</summary>
/// <param name="since">A capture that began earlier belongs to an earlier backup.</param>
/// <param name="made">The captures of this process, whose findings have their details.</param>
internal sealed class VolumeSource(
    VolumeOptions options,
    SourceContext context,
    DateTimeOffset since,
    IReadOnlyList<NamespaceCapture> made
) : ISource
{
    // Saves a small site its interim point, and still commits the other sources within a minute.
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(20);

    private readonly SourceStorage _storage = context.RequiredStorage;
    private readonly CaptureLog _log = CaptureLog.Of(context.RequiredStorage);

    public string Name => options.Name;

    public async Task<ICapture> BeginAsync(CancellationToken cancellationToken)
    {
        if (made.Count > 0 && made.All(capture => capture.Failure is not null))
        {
            ExceptionDispatchInfo.Throw(made[0].Failure!);
        }

        var found = await context.Progress.StepAsync(
            "volumes/find",
            "find the volumes and their snapshots",
            async () =>
                new VolumeSurvey(options, context, await VolumeSite.ReadAsync(options, context, cancellationToken), []),
            survey =>
                $"{survey.Wanted.Count} of {HumanText.Count(survey.Cluster.Volumes.Count, "volume")} are backed up"
        );
        var isFirst = context.Jobs is not null && found.Site.Facts.Captures?.Since != since;
        var newest = await AwaitCapturesAsync(found.Namespaces, isFirst ? s_wait : TimeSpan.Zero, cancellationToken);
        var captures = await ReadAsync(newest, cancellationToken);
        var survey = new VolumeSurvey(options, context, found.Site, captures);
        var point = new PointVolumes(survey, newest, captures, since, context.Clock.GetUtcNow());
        var facts = point.Facts with { IsInterim = isFirst && point.Facts.Captures!.Pending.Count > 0 };
        var password = facts.Volumes > 0 ? ResticPassword.Derive(_storage) : null;
        facts = facts with { PasswordId = password is null ? null : ResticPassword.IdOf(password) };
        if (facts.Ended is not null)
        {
            await new PruneGuard(_storage.Store, _storage.Layout).GuardDataAsync(_storage.Sign, cancellationToken);
        }
        IndexCache.KeepRepositories(
            context.State,
            context.Cluster,
            facts.AllSnapshots().Select(snapshot => snapshot.Repository)
        );
        var ofStore = password is null
            ? []
            : await CheckRepositoriesAsync(facts, found.Site.Facts, captures, cancellationToken);
        return new VolumesCapture(
            new SourceReport(SourceFacts.ToJson(facts), [.. point.Findings.Union(ofStore)], point.LeftOut),
            password
        );
    }

    /// <returns>The newest capture of each of these namespaces that has one.</returns>
    private async Task<List<CaptureEntry>> AwaitCapturesAsync(
        IReadOnlyList<string> spaces,
        TimeSpan wait,
        CancellationToken cancellationToken
    )
    {
        var poll = new Poll(context.Clock, wait);
        var newest = await ListAsync();
        Missing().ForEach(space => context.Jobs?.Enqueue(space));
        while (Missing().Count > 0 && await poll.NextAsync(cancellationToken))
        {
            newest = await ListAsync();
        }

        return newest;

        List<string> Missing() =>
            [
                .. spaces.Except(
                    newest
                        .Where(entry => entry.IsSince(since, context.Clock.GetUtcNow()))
                        .Select(entry => entry.Namespace)
                ),
            ];

        async Task<List<CaptureEntry>> ListAsync()
        {
            var all = await _log.ListAsync(null, cancellationToken);
            return [.. spaces.SelectMany(space => all[space].Where(entry => entry.IsForPoints).Take(1))];
        }
    }

    private async Task<List<NamespaceCapture>> ReadAsync(
        List<CaptureEntry> entries,
        CancellationToken cancellationToken
    )
    {
        var stored = _log.FindAllAsync(
            entries.ExceptBy(made.Select(capture => capture.Id), entry => entry.Id),
            cancellationToken
        );
        return
        [
            .. made.IntersectBy(entries.Select(entry => entry.Id), capture => capture.Id),
            .. await stored.Select(pair => pair.Capture).OfType<NamespaceCapture>().ToListAsync(cancellationToken),
        ];
    }

    private async Task<List<Finding>> CheckRepositoriesAsync(
        VolumesFacts facts,
        VolumesFacts last,
        List<NamespaceCapture> captures,
        CancellationToken cancellationToken
    )
    {
        var restics = await CaptureRestic.FindAsync(options.Tools, context, cancellationToken);
        var byRepository = facts.AllSnapshots().ToLookup(snapshot => snapshot.Repository);
        var opened = captures
            .Where(capture => capture.PasswordId == facts.PasswordId)
            .Select(capture => capture.Repository)
            .OfType<string>()
            .Concat(last.PasswordId == facts.PasswordId ? last.Snapshots.Select(snapshot => snapshot.Repository) : []);
        foreach (var repository in byRepository.Select(same => same.Key).Except(opened))
        {
            await new ResticSetup(options.Tools, _storage, restics.Open(repository))
            {
                Capture = captures.Find(capture => capture.Repository == repository),
            }.AddPasswordAsync(cancellationToken);
        }

        // A large repository takes long to list, and the point that follows checks it.
        if (facts.IsInterim)
        {
            return [];
        }

        List<Finding?> findings =
        [
            .. await new UnfinishedPutsSweep(_storage.Store, _storage.Layout.SharedPrefix(Name)).RunAsync(
                cancellationToken
            ),
        ];
        var listing = await VolumesListing.ReadAsync(_storage.Store, _storage.Layout, cancellationToken);
        foreach (var same in byRepository)
        {
            var stored = listing[same.Key];
            var restic = restics.Open(same.Key, stored.Unused);
            var damage = stored.FindMissing(same) is { } missing
                ? ResticCheck.Damaged(restic.Files, missing)
                : await new ResticHealth(restic, _storage).CheckAsync(stored, cancellationToken);
            findings.AddRange(damage is null ? [] : ResticCheck.ForEach(same, damage));
        }

        return [.. findings.OfType<Finding>()];
    }
}
