using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Modules.Checks;
using Dr.Modules.Nodes;
using Dr.Modules.Sources;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Cluster;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Checks what a backup of the volumes needs. It sends restic and dr-node to the nodes, and neither copies a volume nor runs a hook.</summary>
internal sealed class VolumeCheck(VolumeOptions options, SourceContext context, CheckList list)
{
    // An empty repository answers 10, and a wrong password 12. Both show that the node reaches the gateway.
    private const string Script = """
        stock --no-lock cat config >/dev/null || [ $code = 10 ] || [ $code = 12 ]
        """;

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_resolving = TimeSpan.FromSeconds(30);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        VolumeSurvey? survey = null;
        LocalRestic? restic = null;
        await list.CheckAsync(options.Name, $"{context.Cluster}", SurveyAsync);
        if (survey is not { Wanted.Count: > 0 } || !await list.CheckAsync("restic", $"{context.Cluster}", OpenAsync))
        {
            return;
        }

        foreach (
            var volumes in survey
                .Wanted.Where(item => item.Node is not null || item.Volume is { Claim: not null, Path: not null })
                .GroupBy(item => item.Node)
        )
        {
            var subject = volumes.Key ?? string.Join(", ", volumes.Select(item => item.Volume.Name));
            await list.CheckAsync(
                "volume node",
                subject,
                () => CheckNodeAsync(survey, restic!, volumes, cancellationToken)
            );
        }

        await new DatabaseCheck(options, survey, context, list).RunAsync(cancellationToken);

        async Task<string> SurveyAsync()
        {
            survey = await VolumeSurvey.ReadAsync(options, context, cancellationToken);
            list.Find(survey.Findings);
            list.Find(UnmatchedSelectors(survey));
            list.Find([
                .. survey
                    .Wanted.Select(wanted => VeleroSettings.Check(survey.Cluster, wanted.Volume))
                    .OfType<Finding>(),
            ]);
            await CheckUnmountedAsync(survey, cancellationToken);
            return $"{survey.Wanted.Count} to copy, {survey.NotProtected} not protected, {survey.LeftOut.Count} left out";
        }

        async Task<string> OpenAsync()
        {
            var storage = context.RequiredStorage;
            var (program, version) = await options.Tools.RequireAsync(cancellationToken);
            restic = new LocalRestic(
                options.Tools,
                program,
                new ResticFiles(storage.Store, storage.Layout, RepositoryOf(survey)),
                ResticPassword.Derive(storage)
            );
            var state =
                await restic.Files.FindSizeAsync(ResticFile.Configuration, cancellationToken) is null
                    ? "the first backup creates the repository"
                : await new ResticSetup(options.Tools, storage, restic).FindOldPasswordAsync(cancellationToken) is null
                    ? "it opens the repository"
                : "the next backup adds the password of the new signing key";
            return $"{program} is version {version}; {state}";
        }
    }

    // The survey reports hooks and pauses. Of the others, only an entry of `include` leaves data unprotected.
    private List<Finding> UnmatchedSelectors(VolumeSurvey survey)
    {
        VolumeSelector[] selectors =
        [
            .. options.Include,
            .. options.Exclude,
            .. options.ExcludedPaths.Select(entry => entry.Selector),
            .. options.Acknowledged,
            .. options.MayBeEmpty,
            .. options.IgnoreDatabases,
            .. options.MayBeInconsistent,
        ];
        return
        [
            .. from selector in selectors
            where !survey.Cluster.Volumes.Any(selector.Matches)
            select new Finding(
                options.Include.Contains(selector) ? Severity.Warning : Severity.Notice,
                Codes.Volumes.HookUnused,
                selector.Key,
                "matches no volume",
                "correct this selector in dr.yaml, or remove it"
            ),
        ];
    }

    // All repositories have the same passwords, so one is tried.
    private static string RepositoryOf(VolumeSurvey survey) =>
        survey.Earlier is [var first, ..] ? first.Repository : RepositoryPath.Of(survey.Namespaces[0]);

    private async Task CheckUnmountedAsync(VolumeSurvey survey, CancellationToken cancellationToken)
    {
        foreach (
            var item in survey.Wanted.Where(item => item is { Node: null, Volume: { Claim: not null, Path: null } })
        )
        {
            list.Find(
                await FindObstacleAsync(survey, item, cancellationToken) is { } obstacle
                    ? [NotCopied(item, obstacle)]
                    : []
            );
        }
    }

    /// <returns>Why a claim that no pod mounts cannot be copied; null if it can be, or need not be.</returns>
    private async Task<DrException?> FindObstacleAsync(
        VolumeSurvey survey,
        WantedVolume wanted,
        CancellationToken cancellationToken
    )
    {
        if (wanted.IsGone)
        {
            return MountedCopy.Gone(wanted.Volume.Name);
        }

        try
        {
            await using var reader = await ReaderPod.PrepareAsync(options, survey, wanted, cancellationToken);
            using var api = await options.ConnectAsync(context, cancellationToken);
            var claim = survey.Cluster.Claims.GetValueOrDefault(wanted.Volume.Name);
            return
                reader is not null
                || MountedCopy.IsCurrent(
                    wanted,
                    await ClaimWriters.FindIdleDigestAsync(api, wanted.Volume, claim, [], cancellationToken)
                )
                ? null
                : MountedCopy.NoPod();
        }
        catch (DrException exception) when (GroupCopy.IsExpected(exception))
        {
            return exception;
        }
    }

    private static Finding NotCopied(WantedVolume wanted, DrException problem) =>
        new(
            Severity.Warning,
            Codes.Volumes.NotCaptured,
            wanted.Volume.Name,
            $"cannot be copied: {problem.Message.Replace("\n", ": ", StringComparison.Ordinal)}",
            problem.Hint
        );

    private async Task<string> CheckNodeAsync(
        VolumeSurvey survey,
        LocalRestic restic,
        IGrouping<string?, WantedVolume> volumes,
        CancellationToken cancellationToken
    )
    {
        var program = await survey.Site.InstallNodeProgramAsync(volumes.Key, cancellationToken);
        await survey.Site.InstallResticAsync(program.Host, cancellationToken);
        foreach (var wanted in volumes)
        {
            wanted.Hook?.ContainerIn([.. survey.Cluster.PodsOf(wanted.Volume).Where(pod => pod.Node == wanted.Node)]);
        }

        var mounts = await KubeletMounts.ReadAsync(program.Host, options.KubeletDirectory, cancellationToken);
        list.Find([
            .. from item in volumes
            where item.Volume.Path is null && mounts.Find(item.Volume.Volume, null) is null
            select NotCopied(
                item,
                MountedCopy.NoMount(survey.Cluster.PodsOf(item.Volume).First(pod => pod.Node == item.Node))
            ),
        ]);
        await RequireDirectoriesAsync(program, volumes, cancellationToken);
        var node = new NodeRestic(program.Host, options.Directory, restic, context.Random);
        var result = await node.RunAsync(GatewayRights.Read, Script, [], s_timeout, s_timeout, cancellationToken);
        return result.Succeeded
            ? $"restic reaches the store; {HumanText.Count(volumes.Count(), "volume")}"
            : throw CannotCopy(program.Host, result.LastLine);
    }

    private static async Task RequireDirectoriesAsync(
        NodeProgram node,
        IEnumerable<WantedVolume> volumes,
        CancellationToken cancellationToken
    )
    {
        var bound = volumes.Select(wanted => wanted.Volume).Where(volume => volume.Claim is not null);
        var paths = bound.Select(volume => volume.Path).OfType<string>().ToList();
        var resolved = await node.RequestAsync(new ResolvePaths(paths, s_resolving), cancellationToken);
        foreach (var path in paths)
        {
            if (!resolved.Paths.TryGetValue(path, out var directory))
            {
                throw CannotCopy(node.Host, $"{path} did not respond within {HumanText.Duration(s_resolving)}");
            }

            if (!directory.IsReadableDirectory)
            {
                throw CannotCopy(node.Host, $"{path} is not a readable directory");
            }
        }
    }

    private static HostException CannotCopy(IHost node, string why) =>
        new(
            $"cannot copy the volumes of {node.Name}: {why}",
            "check the node's disk and that Dr logs in as root or with sudo, or list the volume under volumes.exclude in dr.yaml"
        );
}
