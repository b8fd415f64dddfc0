namespace Dr.Service.Status;

/// <summary>The status of a cluster, from best to worst.</summary>
internal enum Health
{
    /// <summary>Green: it can be restored within its objectives.</summary>
    Protected,

    /// <summary>Amber: it can be restored, but needs attention.</summary>
    Attention,

    /// <summary>Its points could not be read.</summary>
    Unknown,

    /// <summary>Red: it cannot be restored, or not within its objectives.</summary>
    Unprotected,
}
