namespace Dr.Sources.Volumes.Format;

/// <summary>Why a snapshot, or a database in it, is a state that really existed.</summary>
public enum Consistency
{
    /// <summary>The release that took it did not record that.</summary>
    Unknown,

    /// <summary>No file changed during the copy.</summary>
    Unchanged,

    /// <summary>Its databases were copied by their own mechanism. Its other files are of one moment if it has a <see cref="VolumeSnapshot.Moment"/>.</summary>
    Database,

    /// <summary>The commands of a hook ran around the copy.</summary>
    Hook,

    /// <summary>Its pods were frozen while the last changes were set aside.</summary>
    Paused,

    /// <summary>It is not: files changed while they were copied one by one.</summary>
    Changed,

    /// <summary>Its changes were set aside until none happened in between, so it is a state that a crash could have left.</summary>
    Converged,
}
