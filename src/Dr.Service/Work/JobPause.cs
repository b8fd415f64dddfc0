namespace Dr.Service.Work;

/// <summary>A pause of a cluster's scheduled jobs.</summary>
internal sealed record JobPause(string Who, DateTimeOffset Since);
