using System.ComponentModel;
using Dr.Errors;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Kubernetes.Git;

/// <summary>A git work tree, operated with the system's <c>git</c>. Never prompts and never pushes.</summary>
internal sealed class GitWorkTree(string folder, TimeProvider clock)
{
    private const int MaxWords = 300;
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(5);

    /// <exception cref="DrException">The folder is not a work tree, or git is not installed.</exception>
    public Task RefuseOthersAsync(CancellationToken cancellationToken) =>
        RunAsync(["rev-parse", "--is-inside-work-tree"], cancellationToken);

    /// <summary>Commits the changes under the given paths and no others. False if there are none.</summary>
    /// <exception cref="DrException">Git failed; the message includes its output.</exception>
    public async Task<bool> CommitAsync(
        IReadOnlyList<string> paths,
        string message,
        CancellationToken cancellationToken
    )
    {
        await RunAsync(["add", "--all", "--", .. paths], cancellationToken);
        var changed = await RunAsync(["diff", "--cached", "--name-only", "--", .. paths], cancellationToken);
        if (changed.Length == 0)
        {
            return false;
        }

        string[] author = ["-c", "user.name=dr-service", "-c", "user.email=dr-service@localhost"];
        string[] commit = ["commit", "--quiet", "--no-gpg-sign", "--message", message, "--"];
        await RunAsync([.. author, .. commit, .. paths], cancellationToken);
        return true;
    }

    private async Task<string> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var git = new ChildProcess(["git", "-C", folder, .. arguments], clock)
        {
            Timeout = s_timeout,
            Variables = new Dictionary<string, string> { ["GIT_TERMINAL_PROMPT"] = "0" },
        };
        try
        {
            return await git.RunAsync(cancellationToken) switch
            {
                null => throw Failure(arguments, $"it did not end within {s_timeout.TotalMinutes:0} minutes"),
                { Succeeded: true } done => done.Output,
                { } failed => throw Failure(arguments, failed.Error.Trim()),
            };
        }
        catch (Win32Exception e)
        {
            throw Failure(arguments, e.Message);
        }
    }

    private DrException Failure(IReadOnlyList<string> arguments, string words) =>
        new(
            ErrorCode.Failed,
            $"git {arguments.First(argument => argument is not "-c" && !argument.StartsWith("user.", StringComparison.Ordinal))} failed in {folder}: "
                + (words.Length <= MaxWords ? words : words[..MaxWords] + "…"),
            $"run `git -C {folder} status` as the user of dr-service; the folder must be a work tree that this user may write"
        );
}
