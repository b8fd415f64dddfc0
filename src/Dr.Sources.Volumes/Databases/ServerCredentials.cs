namespace Dr.Sources.Volumes.Databases;

/// <summary>The administrator's accounts that the environment of a server suggests, the most likely first.</summary>
internal sealed class ServerCredentials(ServerProcess process, IReadOnlyDictionary<string, string> environment)
{
    private const string ReadScript = """exec cat -- "$file" """;

    /// <param name="users">Tried without a password at the end. The first is also the default of a convention.</param>
    public async Task<List<ServerAccount>> ReadAsync(
        IEnumerable<Convention> conventions,
        IReadOnlyList<string> users,
        CancellationToken cancellationToken
    )
    {
        var accounts = new List<ServerAccount>();
        foreach (var convention in conventions)
        {
            var user = await FindAsync(convention.Users, cancellationToken);
            var password = await FindAsync(convention.Passwords, cancellationToken);
            if ((user ?? password) is not null)
            {
                // A Secret often ends with a line break. Some entry points keep it in the password, and some do not.
                var name = user?.TrimEnd('\n') ?? users[0];
                accounts.AddRange([new(name, password?.TrimEnd('\n')), new(name, password)]);
            }
        }

        return [.. accounts.Concat(users.Select(user => new ServerAccount(user, null))).Distinct()];
    }

    // The file is read inside the container, where a link cannot lead to a file of the node.
    private async Task<string?> FindAsync(string[] names, CancellationToken cancellationToken)
    {
        foreach (var name in names)
        {
            if (environment.TryGetValue(name, out var value))
            {
                return value;
            }

            if (
                environment.TryGetValue($"{name}_FILE", out var file)
                && await process.RunAsync(ReadScript, process.Variables(environment, ("file", file)), cancellationToken)
                    is { Succeeded: true } content
            )
            {
                return content.Output;
            }
        }

        return null;
    }

    /// <summary>The variables that may hold a user and its password. With the suffix <c>_FILE</c>, each names a file instead.</summary>
    internal sealed record Convention(string[] Users, string[] Passwords);
}

internal sealed record ServerAccount(string User, string? Password)
{
    public override string ToString() => User;
}
