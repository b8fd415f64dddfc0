using Dr.Errors;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Topology;
using Dr.Recovery;
using Dr.Sources.Etcd.Planning;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Gives a member's files the place, owner and mode that its service needs.</summary>
internal static class MemberFiles
{
    // The log may move to another disk, so it is copied. Renaming the original commits that copy, which makes the script repeatable.
    private const string Script = """
        set -e; data=$1 wal=$2 user=$3 suffix=$4 base=$5 joins=$6; umask 066
        flush() { sync "$@" 2>/dev/null || sync; }
        own() {
          owner=
          [ ! -e "$1$suffix" ] || { chmod --reference="$1$suffix" "$1"; owner=$(stat -c %u:%g "$1$suffix"); }
          [ -z "$user" ] || [ "${owner%:*}" = "$(id -u "$user")" ] || owner=$(id -u "$user"):$(id -g "$user")
          [ -z "$owner" ] || chown -hR "$owner" "$1/"
          case $1 in "$base"/*) [ -z "$user" ] || chmod o+x "$base" "$(dirname "$1")" ;; esac
          flush "$1"
        }
        [ -z "$joins" ] || { mkdir -p "$(dirname "$data")"; (umask 077; mkdir -p "$data/member"); }
        [ -d "$data/member" ] || { echo "$data/member is missing" >&2; exit 1; }
        if [ -n "$wal" ]; then
          parent=$(dirname "$wal")
          [ -d "$parent" ] || { mkdir -p "$parent"; [ -z "$user" ] || chown "$user" "$parent"; }
          if [ -d "$data/member/wal" ] || [ ! -d "$data/member/snap" ]; then
            [ -z "$(ls -A "$wal" 2>/dev/null)" ] || mv -T "$wal" "$wal$suffix"
            [ -z "$joins" ] || (umask 077; mkdir -p "$wal")
          fi
          if [ -d "$data/member/wal" ]; then
            rm -rf "$wal.restoring"; cp -a "$data/member/wal" "$wal.restoring"; flush "$wal.restoring"/* "$wal.restoring" "$parent"
            mv -T "$data/member/wal" "$data/member/wal.moved"; flush "$data/member"
          fi
          if [ -d "$data/member/wal.moved" ]; then
            [ ! -d "$wal.restoring" ] || { mv -T "$wal.restoring" "$wal"; flush "$parent"; }
            rm -rf "$data/member/wal.moved"
          fi
          own "$wal"
        fi
        own "$data"
        """;

    /// <param name="user">The service's account; null for root.</param>
    public static async Task PrepareAsync(
        RestorePlan plan,
        EtcdMemberEntry member,
        IHost host,
        string? user,
        CancellationToken cancellationToken
    )
    {
        // An earlier process of this run has started it.
        if (
            await host.Services.StateAsync(EtcdServiceDefinition.Named(plan.Inventory, member), cancellationToken)
            == ServiceState.Running
        )
        {
            return;
        }

        // The machine may have rebooted since the preflight.
        if (await UnmountedDisk.FindAsync(host, member, plan.Inventory, cancellationToken) is { } disk)
        {
            throw new DrException(ErrorCode.Failed, $"will not start {member.Name}: {disk.Message}", disk.Hint);
        }

        await host.RequireAsync(
            $"prepare the files of {member.Name}",
            HostCommand.Syncing(
                Script,
                member.DataDirectory,
                member.WalDirectory ?? "",
                user ?? "",
                EtcdMemberEntry.KeptSuffix(plan.Run),
                plan.Inventory.Host(member.Host).Directory,
                plan.Member is null ? "" : "joins"
            ),
            cancellationToken
        );
    }
}
