using Dr.Findings;
using Dr.Infrastructure.Hosts;
using Dr.Recovery;
using Dr.Sources.Etcd.Services;

namespace Dr.Sources.Etcd.Recovery;

/// <summary>Checks that a member's service is stopped and its ports are free, or will be after the fence. Pure.</summary>
internal static class PortRules
{
    public static IEnumerable<Finding> Check(Inventory inventory, HostSurvey survey, bool inPlace)
    {
        var clients =
            survey.Member.Installed is { IsWrittenByDr: false } unit
            && Listeners.Serve(unit.Urls("listen-client-urls"), survey.Member.ClientUrl)
                ? unit.Urls("listen-client-urls")
                : EtcdServiceDefinition.ClientListeners(inventory, survey.Member);
        if (survey.Service != ServiceState.Stopped)
        {
            // It may belong to another cluster, with data in a directory that was not checked.
            yield return inPlace
                ? new Finding(
                    Severity.Notice,
                    Codes.Etcd.ServiceRuns,
                    survey.Member.Host,
                    $"an old {survey.Member.Name} is running on {survey.Member.Host}; fencing will stop it"
                )
                : new Finding(
                    Severity.Critical,
                    Codes.Etcd.ServiceRuns,
                    survey.Member.Host,
                    $"etcd is already running on {survey.Member.Host}, as the service that {survey.Member.Name} would use",
                    "use `--in-place` to stop it and move its data aside; or stop it yourself, or choose other hosts"
                );
            // A proxy for local clients keeps running after the member behind it stops.
            if (
                survey.OnLoopback is { } program
                && !IsOfMember(program)
                && clients.Any(url => url.Host is "127.0.0.1" or "0.0.0.0")
            )
            {
                yield return Taken(survey, program, $"127.0.0.1:{survey.Member.ClientUrl.Port}", "clientUrl");
            }

            yield break;
        }

        var peers = Listeners.For(survey.Member.PeerUrl);
        foreach (
            var url in clients
                .Append(peers)
                .Where(url => survey.Facts?.Listens(url.IdnHost, url.Port) == true)
                .DistinctBy(url => url.Port)
        )
        {
            yield return Taken(survey, "something", $"{url.Host}:{url.Port}", url == peers ? "peerUrl" : "clientUrl");
        }
    }

    // The binary's name may include its version, and for a container it is Docker that listens.
    private static bool IsOfMember(string program) =>
        program == "docker-proxy" || program.StartsWith("etcd", StringComparison.Ordinal);

    private static Finding Taken(HostSurvey survey, string who, string address, string key) =>
        new(
            Severity.Critical,
            Codes.Host.PortTaken,
            survey.Member.Host,
            $"{who} listens on {address} of {survey.Member.Host} already",
            $"stop it (`ss -ltnp` on the host shows it), or give {survey.Member.Name} another port in its `{key}` in the inventory"
        );
}
