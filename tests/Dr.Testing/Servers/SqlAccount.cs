namespace Dr.Testing.Servers;

/// <summary>A database account. Its password is in a file that only the owner can read, as Dr requires.</summary>
public sealed record SqlAccount(string User, string Password, string PasswordFile);
