using System.Text;
using Dr.Infrastructure.Hosts;
using Dr.Modules.Restores;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Application.Recovery;

/// <summary>
/// The copy of a run on one host, see <see cref="RunCopy"/>. The plan is sent once, and after that only new journal lines, because the
/// plan grows with the number of hosts and every host is updated at every step.
/// </summary>
/// <param name="planLine">The serialized plan.</param>
/// <param name="folder">The run's folder on this machine.</param>
internal sealed class HostCopy(IHost host, HostEntry entry, RestorePlan plan, string planLine, RunFolder folder)
{
    private const int AnotherMachine = 18;

    // Only the run and machine in the claim may write to the host. The size is checked because a broken connection looks like end of input.
    private const string Script = """
        claim=$(cat -- "$1" 2>/dev/null) && [ -n "$claim" ] || exit 17
        case $claim in *"\"$2\""*"\"$3\""*) ;; *"\"$2\""*) printf '%s' "$claim"; exit 18 ;; *) exit 17 ;; esac
        umask 077
        if [ "$5" = 0 ]; then cat >"$4.new" && [ "$(stat -c %s -- "$4.new")" = "$6" ] && mv -- "$4.new" "$4"
        else [ "$(stat -c %s -- "$4" 2>/dev/null)" = "$5" ] && cat >>"$4"; fi
        """;

    private long _size;
    private long _journal;

    /// <summary>Whether this process has written a copy to the host.</summary>
    public bool WasTaken { get; private set; }

    /// <summary>Updates the copy. If nothing is new, writes an empty line as a heartbeat.</summary>
    /// <returns>The claim of another machine that has taken over the run; otherwise null.</returns>
    /// <exception cref="HostException">The host cannot be reached.</exception>
    public async Task<string?> WriteAsync(CancellationToken cancellationToken)
    {
        var size = _size;
        var journal = _size == 0 ? 0 : _journal;
        var lines = RunCopy.ReadJournal(folder, journal);
        var text = size == 0 ? planLine + lines : lines;
        text = text.Length == 0 ? "\n" : text;
        var length = Encoding.UTF8.GetByteCount(text);
        var command = HostCommand.Shell(
            Script,
            HostSteps.ClaimFile(entry),
            $"{plan.Run}",
            HostClaim.NameFor(plan),
            RunCopy.FileOn(entry, plan.Run),
            $"{size}",
            $"{length}"
        ) with
        {
            Input = text,
        };
        // If this write fails, the state of the copy is unknown, so the next write sends all of it.
        _size = 0;
        var result = await host.RunAsync(command, cancellationToken);
        if (result.Succeeded)
        {
            (_size, _journal) = (size + length, journal + Encoding.UTF8.GetByteCount(lines));
            WasTaken = true;
        }

        return result.ExitCode == AnotherMachine ? result.Output : null;
    }
}
