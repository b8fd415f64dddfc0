namespace Dr.Setup.Keys;

/// <summary>Which keys to make.</summary>
[Flags]
public enum KeyKinds
{
    None = 0,

    /// <summary>Signs points. Stays on the backup machine.</summary>
    Signing = 1,

    /// <summary>Opens points. Is moved off the backup machine.</summary>
    Identity = 2,
}
