using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Restore.Views;

namespace Dr.Restore.Commands;

internal sealed class GetCommand : DrCommand
{
    private readonly Argument<string> _point;
    private readonly Argument<string> _item;
    private readonly BrowseOptions _browse;
    private readonly Option<bool> _showSecrets = new("--show-secrets")
    {
        Description = "allow printing the etcd key of a Secret, or key material",
    };

    public GetCommand(ProgramEnvironment environment)
        : base(environment, "get", "Write one object, key or table of a recovery point to stdout.")
    {
        Arguments.Add(_point = RestoreArguments.Point(environment));
        Arguments.Add(
            _item = BrowseOptions.Item(
                environment,
                "PART:NAME",
                "the item, as `ls` or kubectl names it",
                ArgumentArity.ExactlyOne
            )
        );
        Options.Add(_showSecrets);
        _browse = new BrowseOptions(this, environment);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-restore get latest objects:Deployment/shop/web | kubectl apply -f -", "put one object back"),
            new("dr-restore get latest etcd:/app/settings > settings", "save the exact value of a key"),
            new("dr-restore get latest mysql:cattle.host | mariadb scratch", "load a table into the schema scratch"),
        ];

    protected override async Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var path = _browse.PathOf(invocation, invocation.Required(_item))!;
        var browser = await _browse.OpenAsync(
            invocation,
            invocation.Required(_point),
            path,
            atMoment: true,
            cancellationToken
        );
        var (content, warning) = await browser.GetAsync(path, invocation.Value(_showSecrets), cancellationToken);
        await using (content)
        {
            if (warning is not null)
            {
                invocation.Warn(warning);
            }

            await invocation.WriteBytesAsync(
                content,
                bytes => ItemView.Of(browser.Source.Point.Id, path, bytes),
                cancellationToken
            );
        }

        return BrowseOptions.Report(invocation, browser, [path.Part]);
    }
}
