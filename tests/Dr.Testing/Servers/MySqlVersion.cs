namespace Dr.Testing.Servers;

/// <summary>A MySQL release series for which <c>eng/images.sh</c> builds an image.</summary>
public sealed record MySqlVersion
{
    private MySqlVersion(string number) => Number = number;

    /// <summary>5.7.20: no roles, no check constraints, no utf8mb4_0900_ai_ci, and a file-based data dictionary.</summary>
    public static MySqlVersion V57 { get; } = new("5.7.20");

    /// <summary>8.0.33.</summary>
    public static MySqlVersion V80 { get; } = new("8.0.33");

    /// <summary>8.4.2: the long-term support series.</summary>
    public static MySqlVersion V84 { get; } = new("8.4.2");

    /// <summary>The newest 9.</summary>
    public static MySqlVersion V9 { get; } = new("9");

    public static IReadOnlyList<MySqlVersion> Older { get; } = [V57, V80, V84];

    public string Number { get; }

    internal string Image => $"dr-test/mysql:{Number}";

    public override string ToString() => Number;
}
