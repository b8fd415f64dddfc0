using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.Wording;
using Dr.Sources.Volumes.Cluster;

namespace Dr.Sources.Volumes.Databases;

/// <summary>Freezes the containers of pods with the cgroup freezer. The node thaws them after a time limit, or when Dr is lost.</summary>
internal sealed partial class PodFreeze(NodeSession session, TimeSpan limit) : IAsyncDisposable
{
    // A cgroup is found by the id of its container, and nothing else is frozen. A host with both versions of cgroups has the freezer in
    // version 1. The thaw is in another process than the freeze, so that it also follows a freeze that hangs.
    private const string Script = """
        seconds=$1; shift
        root=/sys/fs/cgroup file=cgroup.freeze frozen=1 thawed=0
        [ ! -d $root/freezer ] || root=$root/freezer file=freezer.state frozen=FROZEN thawed=THAWED
        for id; do
          shift
          group=$(find $root/ -type d \( -name "$id" -o -name "*[-:]$id" -o -name "*-$id.scope" \) ! -name '*conmon*' -print -prune 2>/dev/null | head -n 1)
          [ -n "$group" ] || { echo "the container $id is not running" >&2; exit 1; }
          [ "$(cat "$group/$file")" = $thawed ] || { echo "the container $id is already frozen" >&2; exit 1; }
          set -- "$@" "$group/$file"
        done
        read -r _ || exit 1
        trap '' TERM
        timeout --foreground --signal=KILL "$seconds" sh -c '
          frozen=$1; shift
          for file; do echo $frozen >"$file" || exit 1; done
          for file; do
            until [ "$(cat "$file")" = FROZEN ] || grep -qsx "frozen 1" "${file%/*}/cgroup.events"; do sleep 0.01; done
          done
          echo @end; read -r _' sh $frozen "$@"
        code=$?
        for file; do echo $thawed >"$file"; done
        [ $code = 0 ] && echo @end
        """;

    /// <exception cref="DrException">They are not frozen.</exception>
    public static async Task<PodFreeze> StartAsync(
        SessionHost node,
        IEnumerable<ClusterPod> pods,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        var ids = pods.SelectMany(pod => pod.ContainerIds).Select(id => id.Split("://")[^1]).Distinct().ToList();
        if (ids.Count == 0 || !ids.TrueForAll(ContainerId().IsMatch))
        {
            throw new SourceUnavailableException(
                "no container of its pods is known to run",
                "run the backup again when its pod is running"
            );
        }

        var session = await NodeSession.StartAsync(
            node,
            new SessionDisk(null, node.Folder, Needed: null),
            HostCommand.Shell(Script, [$"{limit.TotalSeconds}", .. ids]).Arguments,
            cancellationToken
        );
        try
        {
            await session.RequestAsync("freeze", cancellationToken);
            return new PodFreeze(session, limit);
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <exception cref="DrException">The node had thawed them already.</exception>
    public async Task ThawAsync(CancellationToken cancellationToken)
    {
        try
        {
            await session.RequestAsync("thaw", cancellationToken);
        }
        catch (SourceUnavailableException exception)
        {
            throw new SourceUnavailableException(
                $"the last pass took longer than the pause of {HumanText.Duration(limit)}",
                "raise the timeout of its entry under volumes.pause in dr.yaml, or use a hook",
                exception
            );
        }
    }

    public ValueTask DisposeAsync() => session.DisposeAsync();

    [GeneratedRegex("^[0-9a-f]{64}$")]
    private static partial Regex ContainerId();
}
