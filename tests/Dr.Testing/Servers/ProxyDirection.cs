namespace Dr.Testing.Servers;

/// <summary>The direction of the traffic that a fault affects.</summary>
public enum ProxyDirection
{
    /// <summary>Requests and uploads.</summary>
    ToServer,

    /// <summary>Responses and downloads.</summary>
    FromServer,
}
