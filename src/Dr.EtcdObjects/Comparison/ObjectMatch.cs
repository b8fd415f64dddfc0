namespace Dr.EtcdObjects.Comparison;

/// <summary>How an object in a restored cluster compares with the one that was listed at capture.</summary>
internal enum ObjectMatch
{
    /// <summary>It equals the exported object.</summary>
    AsCaptured,

    /// <summary>It was modified between the list and the snapshot.</summary>
    Changed,

    /// <summary>It was, or may have been, deleted between the list and the snapshot.</summary>
    Deleted,

    /// <summary>The sandbox's own API server has written it since.</summary>
    Rewritten,

    /// <summary>It has the listed revision but different content.</summary>
    Different,

    /// <summary>The listed object is absent, and no change in between explains that.</summary>
    Missing,
}
