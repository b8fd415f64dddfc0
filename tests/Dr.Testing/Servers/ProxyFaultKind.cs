namespace Dr.Testing.Servers;

internal enum ProxyFaultKind
{
    Cut,
    Stall,
    Throttle,
    Flip,
    Replace,
    Reset,
    Answer,
}
