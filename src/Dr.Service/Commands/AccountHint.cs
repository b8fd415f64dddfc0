using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Service.Commands;

/// <summary>If root runs a command of the packaged service and it fails, says that root may lack its logins.</summary>
internal static class AccountHint
{
    private const string Hint =
        $"this ran as root, which may lack the service's access to the store and the nodes: put `{InstalledService.Prefix}` before the command";

    public static DrCommand WithAccountHint(this DrCommand command)
    {
        command.Wrapper = (invocation, run, _) => IsByRoot(invocation) ? RunAsync(invocation, run) : run();
        return command;
    }

    private static bool IsByRoot(Invocation invocation) =>
        Environment.IsPrivilegedProcess
        && InstalledService.Reads(
            ConfigurationFile.TryFind(invocation.ConfigurationFile, invocation.ProgramEnvironment)
        );

    private static async Task<ErrorCode?> RunAsync(Invocation invocation, Func<Task<ErrorCode?>> run)
    {
        try
        {
            var code = await run();
            if (code is ErrorCode.Failed or ErrorCode.Degraded)
            {
                invocation.Note($"hint: {Hint}");
            }

            return code;
        }
        catch (DrException failure) when (failure.Code == ErrorCode.Failed)
        {
            throw failure.WithHint(failure.Hint.Length == 0 ? Hint : $"{Hint}. Otherwise {failure.Hint}");
        }
    }
}
