namespace Dr.EndToEnd.Tests.Kit;

/// <summary>Its API server stops with the lane, because an idle one would still use CPU time.</summary>
[CollectionDefinition(Lanes.Objects)]
public sealed class ObjectsLane : ICollectionFixture<SharedObjects>;
