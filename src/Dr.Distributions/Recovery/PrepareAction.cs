using Dr.Distributions.Model;
using Dr.Distributions.Planning;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KeyMaterial;
using Dr.Infrastructure.Wording;
using Dr.LiveCluster.Nodes;
using Dr.Recovery;
using Dr.Recovery.Running;

namespace Dr.Distributions.Recovery;

/// <summary>Gives one machine its files, and moves aside what would keep it from joining the restored cluster. Starts nothing.</summary>
internal sealed class PrepareAction(RebuildSession session) : IStepAction
{
    private const string DatabaseScript = """
        set -e; umask 077; mkdir -p "$2"
        cp "$1" "$2/.dr-new"; cmp "$1" "$2/.dr-new"; sync
        mv -T "$2/.dr-new" "$2/state.db"; sync
        """;

    private const string ReloadScript = "systemctl daemon-reload";

    private static readonly string s_clearScript = EmbeddedScript.Read(typeof(PrepareAction), "move-server-data.sh");

    public string Name => DistributionSteps.Prepare;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var entry = session.Inventory.Host(context.Step.Host!);
        var host = session.Hosts[context.Step.Host!];
        var setup = session.SetupOf(entry);
        var reader = new NodeReader(host, session.Distribution);
        if (context.Facts<SurveyedMachines>(DistributionSteps.Preflight).Survivors.Contains(entry.Name))
        {
            setup = session.SetupOf(entry, await reader.ReadAsync(setup.Unit, cancellationToken));
        }

        if (setup.IsServer)
        {
            await ClearAsync(host, setup, context.Plan, cancellationToken);
        }

        var files = setup.Files();
        var placement = new FilePlacement(session.Hosts, context);
        await placement.ReplaceAsync(files, cancellationToken);
        var kept = await placement.AddAsync(setup.NamedFiles(), cancellationToken);
        await host.RequireAsync("reload the units", HostCommand.Shell(ReloadScript), cancellationToken);
        var unit = await OverrideUnitAsync(host, setup, placement, cancellationToken);
        // They could name another server or token.
        foreach (
            var other in (await reader.ReadSettingsAsync(setup.Unit, cancellationToken)).ConfigFiles.ExceptBy(
                files.Select(file => file.Path),
                file => file.Path
            )
        )
        {
            await new HostFiles(host).RenameAsync(
                other.Path,
                KeyPaths.Aside(other.Path, context.Plan.Run),
                cancellationToken
            );
        }

        return StepOutcome.With(
            $"{HumanText.Count(files.Count + setup.NamedFiles().Count, "file")}",
            new PreparedMachine(unit.Command[0], setup.LacksPassword),
            kept
        );
    }

    private async Task ClearAsync(IHost host, NodeSetup setup, RestorePlan plan, CancellationToken cancellationToken)
    {
        var folder = setup.Settings.ServerFolder;
        if ((await MachineSurvey.TakeAsync(host, session.Distribution, setup, cancellationToken)).RunsServer)
        {
            throw new HostException(
                $"{session.Cluster.Name} was started on {host.Name}",
                $"run `{session.Cluster.Name}-killall.sh` there"
            );
        }

        await host.RequireAsync(
            "move the old data aside",
            HostCommand.Syncing(s_clearScript, folder, $"{plan.Run}", setup.Unit),
            cancellationToken
        );
        if (session.Cluster.Datastore == Datastore.Sqlite)
        {
            var command = HostCommand.Syncing(DatabaseScript, DistributionSteps.StagedFile(plan), $"{folder}/db");
            await host.RequireAsync("put the database in place", command, cancellationToken);
        }
    }

    // The unit's own arguments would repeat or override the settings, and its variables could name another server or datastore.
    private static async Task<UnitSettings> OverrideUnitAsync(
        IHost host,
        NodeSetup setup,
        FilePlacement placement,
        CancellationToken cancellationToken
    )
    {
        var unit = UnitSettings.Of(await new InstalledUnit(host, setup.Unit).FindAsync(cancellationToken));
        var variables = setup.UnwantedVariables(unit).ToList();
        if (unit.Command.Count == 0)
        {
            throw new HostException(
                $"systemd cannot load {setup.Unit} on {host.Name}",
                $"read `systemctl status {setup.Unit}` there"
            );
        }

        if (unit.Arguments().Count + variables.Count > 0)
        {
            var text = $"""
                # Written by dr-restore. The arguments are in {setup.Settings.ConfigFile}.d.
                [Service]
                ExecStart=
                ExecStart={unit.Command[0]} {(setup.IsServer ? "server" : "agent")}
                UnsetEnvironment={string.Join(' ', variables)}

                """;
            await placement.ReplaceAsync(
                [NodeSettings.NewFile(setup.DropIn, text) with { Mode = (UnixFileMode)0b110_100_100 }],
                cancellationToken
            );
            await host.RequireAsync("reload the units", HostCommand.Shell(ReloadScript), cancellationToken);
        }

        return unit;
    }
}
