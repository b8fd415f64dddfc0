using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Restore.Commands;

/// <summary>The options that name the account with which <c>restore</c> writes tables.</summary>
internal sealed class DatabaseAccountOptions
{
    public Option<string> User { get; } =
        new("--db-user")
        {
            Description = "the account that writes tables of the Rancher database; default: the one in dr.yaml",
            HelpName = "NAME",
        };

    public Option<string> Password { get; } =
        new("--db-password-file") { Description = "the file with the password of --db-user", HelpName = "FILE" };

    /// <exception cref="DrException">A password is given without its account (<see cref="ErrorCode.Usage"/>).</exception>
    public void RefuseConflicts(Invocation invocation)
    {
        if (invocation.Value(Password) is not null && invocation.Value(User) is null)
        {
            throw new DrException(ErrorCode.Usage, "--db-password-file needs --db-user", "name the account too");
        }
    }

    /// <returns>Null for the account in <c>dr.yaml</c>.</returns>
    public (string User, string? PasswordFile)? Read(Invocation invocation) =>
        invocation.Value(User) is { } user ? (user, invocation.PathOf(Password)) : null;
}
