namespace Dr.Testing.Servers;

internal enum ProxyFaultKind
{
    Cut,
    Stall,
    Throttle,
    Flip,
    Reset,
    Answer,
}
