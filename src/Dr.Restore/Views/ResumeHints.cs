using System.Text.RegularExpressions;
using Dr.Application.Configuration;
using Dr.Infrastructure.CommandLine;

namespace Dr.Restore.Views;

/// <summary>A step knows only the id of its run. A resume also needs the kit, the store and the configuration of the command.</summary>
internal static partial class ResumeHints
{
    public static string Complete(string hint, Invocation invocation) =>
        Resume().Replace(hint, command => string.Join(' ', [command.Value, .. RescueOptions.Repeat(invocation)]));

    [GeneratedRegex(@"(?<=`)dr-restore resume run-[\w-]+(?=`)", RegexOptions.None, 1000)]
    private static partial Regex Resume();
}
