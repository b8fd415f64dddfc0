using System.CommandLine;
using Dr.Infrastructure.CommandLine;
using Dr.Recovery;
using Dr.Restore.Views;

namespace Dr.Restore.Commands;

/// <summary>Confirmation before machines are changed: the user sees the plan and types the cluster's name, or passes <c>--yes</c>.</summary>
internal sealed class Consent
{
    private readonly Option<bool> _yes = new("--yes") { Description = "do not ask for confirmation" };

    public Consent(Command command) => command.Options.Add(_yes);

    public bool IsGiven(Invocation invocation) => invocation.Value(_yes);

    /// <summary>Fails before planning if there is no terminal to prompt on.</summary>
    public void EnsurePossible(Invocation invocation)
    {
        if (!invocation.Value(_yes))
        {
            invocation.EnsureCanConfirm();
        }
    }

    public Task AskAsync(Invocation invocation, RestorePlan plan, CancellationToken cancellationToken) =>
        invocation.Value(_yes)
            ? Task.CompletedTask
            : invocation.ConfirmAsync(
                console => PlanText.Write(console, plan, invocation),
                $"{plan.Inventory.Cluster}",
                cancellationToken
            );
}
