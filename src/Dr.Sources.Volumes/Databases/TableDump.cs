using System.Text;
using Dr.Errors;
using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Databases;

/// <summary>The SQL for one table, while its engine writes it.</summary>
/// <remarks>Its methods throw the result of <paramref name="explain"/> if a command fails.</remarks>
/// <param name="warn">Takes what loading the output will not restore. It continues a sentence that begins with the table.</param>
internal sealed class TableDump(
    ConfinedClient client,
    Stream output,
    Func<HostResult, DrException> explain,
    Action<string> warn,
    CancellationToken cancellationToken
)
{
    public CancellationToken Cancellation => cancellationToken;

    public void Warn(string difference) => warn(difference);

    public Task WriteAsync(string text) => WriteAsync(Encoding.UTF8.GetBytes(text));

    public async Task WriteAsync(byte[] bytes) => await output.WriteAsync(bytes, cancellationToken);

    /// <summary>Adds the output of a client.</summary>
    public Task RunAsync(IEnumerable<string> command) => RunAsync(command, output);

    /// <summary>Returns the output of a client, and adds nothing.</summary>
    public async Task<byte[]> ReadAsync(IEnumerable<string> command)
    {
        using var text = new MemoryStream();
        await RunAsync(command, text);
        return text.ToArray();
    }

    private async Task RunAsync(IEnumerable<string> command, Stream target)
    {
        var result = await client.RunAsync(command, target, cancellationToken);
        if (!result.Succeeded)
        {
            throw explain(result);
        }
    }
}
