using System.CommandLine;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Files;
using Dr.Service.Pages;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class InitCommand : DrCommand
{
    private const string Template = "new-dr.yaml";

    private readonly InitDiscovery _discovery = new();

    private readonly Option<string> _to = new("--to")
    {
        Description = "the file to write; its directory is created if needed. For a Helm release, the new kit",
        HelpName = "FILE",
        DefaultValueFactory = _ => ConfigurationFile.Name,
    };

    public InitCommand(ProgramEnvironment environment)
        : base(environment, "init", "Write a dr.yaml from a running cluster, a rescue kit or a template.")
    {
        foreach (var option in _discovery.Options.Prepend(_to))
        {
            Options.Add(option);
        }
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new(
                "dr-service init --discover --kubeconfig admin.conf --name prod --store-directory /backups",
                "configure Dr for a running cluster, with one confirmation"
            ),
            new(
                "dr-service init --discover --service --kubeconfig admin.conf --store-directory /mnt/backups",
                "also set up the packaged service"
            ),
            new(
                "dr-service init --discover --kubeconfig admin.conf",
                "after a node was added or Kubernetes upgraded: renew the logins, and keep the keys and settings"
            ),
            new(
                "dr-service init --kit rescue-kit.tar --service --kubeconfig admin.conf",
                "protect a rebuilt cluster, and keep its earlier backups"
            ),
            new(
                "dr-service init --kit rescue-kit.tar --release dr-system/dr",
                "let a new Helm release continue those backups"
            ),
            new("dr-service init", "write a template into the current directory"),
            new("dr-service init --to /etc/dr/dr.yaml", "write it to the default location of both programs"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        if (_discovery.FindRelease(invocation) is { } release)
        {
            return await _discovery.ContinueAsync(
                invocation,
                release,
                invocation.IsGiven(_to) ? invocation.PathOf(_to) : null,
                cancellationToken
            );
        }

        var named = (invocation.IsGiven(_to) ? null : _discovery.FindFile(invocation)) ?? invocation.PathOf(_to)!;
        // keygen takes a directory after --to, so accept one here too.
        var file = Directory.Exists(named) ? Path.Combine(named, ConfigurationFile.Name) : named;
        if (_discovery.IsWanted(invocation))
        {
            var outcome = await _discovery.RunAsync(invocation, file, cancellationToken);
            EditorSchema.Configuration.WriteBeside(file, typeof(InitCommand).Assembly);
            return outcome;
        }

        NewFile.Write(file, $"{EditorSchema.Configuration.Line}\n{Assets.Read(Template)}");
        EditorSchema.Configuration.WriteBeside(file, typeof(InitCommand).Assembly);
        invocation.Write(new Written(file), console => Show(console, file));
        return null;
    }

    private static void Show(IAnsiConsole console, string file)
    {
        var keys = Path.Combine(Path.GetDirectoryName(file)!, "keys");
        console.WriteLine($"Wrote {file}.");
        console.WriteLine();
        console.WriteLine("Next:");
        console.WriteLine($"  1. dr-service keygen --to {keys}");
        console.WriteLine($"  2. replace the <…> placeholders in {file}");
        console.WriteLine($"  3. dr-service check --config {file}");
    }

    private sealed record Written(string File);
}
