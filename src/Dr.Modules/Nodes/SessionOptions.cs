using Dr.Infrastructure.Hosts;

namespace Dr.Modules.Nodes;

/// <summary>The limits of a <see cref="NodeSession"/>.</summary>
public sealed record SessionOptions
{
    /// <summary>For the reply to one request.</summary>
    /// <value>As for a <see cref="HostCommand"/>.</value>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromSeconds(70);

    /// <summary>If the node receives nothing for this long, it ends the session.</summary>
    public TimeSpan Silence { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long the node may take to release what the session holds, before Dr kills it.</summary>
    /// <value>The node allows a program in a container 20 s to exit.</value>
    public TimeSpan Ending { get; init; } = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="HostCommand.Forward"/>
    public (int There, int Here)? Forward { get; init; }

    /// <inheritdoc cref="HostCommand.IsLongLived"/>
    public bool IsLongLived { get; init; }

    /// <summary>How much of each output of a program is kept, from its start.</summary>
    public int OutputLimit { get; init; } = 1 << 20;
}
