namespace Dr.Sources.MySql.Client;

internal static class MySqlPrograms
{
    /// <summary>The key under <c>proof.binaries</c> for the server and its tools.</summary>
    public const string Key = "mysql";
}
