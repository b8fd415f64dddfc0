namespace Dr.Sources.Volumes.Format;

/// <summary>A database that Dr has recognized on a volume.</summary>
/// <param name="Engine">The name of its engine.</param>
/// <param name="Path">Its file or directory, relative to the volume; empty for the volume's root.</param>
public sealed record SnapshotDatabase(string Engine, string Path, Consistency Consistency)
{
    /// <summary>For a directory with its log or a tablespace: the claim that has its data directory. Otherwise null.</summary>
    public string? PartOf { get; init; }

    /// <summary>Of its server, as precisely as its engine needs it. Null if it has none, or if that is unknown.</summary>
    public string? Version { get; init; }

    /// <summary>What its files have from the time of their creation. Null if its engine has nothing of the kind, or if it was not recorded.</summary>
    public string? Identity { get; init; }

    /// <summary>The directories that its server had elsewhere than in its data directory; null if none is known.</summary>
    public IReadOnlyList<DatabasePart>? Parts { get; init; }

    /// <summary>By name: the settings of its server that give its data their meaning. Null if the server was not asked.</summary>
    public IReadOnlyDictionary<string, string>? Settings { get; init; }

    /// <summary>Null if they were not stored.</summary>
    public StoredPrograms? Programs { get; init; }

    /// <summary>Null if it has <see cref="Programs"/> or needs none, or if an earlier release has taken the snapshot.</summary>
    public string? WhyNoPrograms { get; init; }

    /// <summary>The path of its server's program, if that ran outside a container. Otherwise null.</summary>
    public string? NodeProgram { get; init; }

    /// <summary>Null if its server was not asked, or if an earlier release has taken the snapshot.</summary>
    public DatabaseMember? Member { get; init; }

    /// <summary>When its own copy began, if that is older than the moment of its namespace. Otherwise null.</summary>
    public DateTimeOffset? CopiedAt { get; init; }

    /// <summary>Null unless its files are those of an earlier backup, at <see cref="CopiedAt"/>.</summary>
    public LoggedState? Logged { get; init; }

    public override string ToString() => $"{Engine} at /{Path}";
}

/// <summary>The state of a database that its stored log reaches from its files.</summary>
/// <param name="Until">It has all that was committed before this time.</param>
/// <param name="Replay">Null for a replica or a part, and if nothing was written since its files.</param>
public sealed record LoggedState(DateTimeOffset Until, LogReplay? Replay);

/// <param name="Name">Its path in the data directory, or the absolute path that the server has for it.</param>
/// <param name="Path">Relative to the volume of that claim.</param>
public sealed record DatabasePart(string Name, string Claim, string Path);
