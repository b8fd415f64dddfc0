using Dr.Findings;
using Dr.Modules.Measurements;
using Dr.Modules.Topology;

namespace Dr.Sources.Machines.Grading;

/// <summary>Checks a host's software and files: Docker, systemd, certificates and leftover etcd data. Pure.</summary>
public static class SoftwareGrading
{
    /// <summary>RHEL 7's: the oldest that Dr's units are written for.</summary>
    private const int OldestSystemd = 219;

    private static readonly TimeSpan s_soon = TimeSpan.FromDays(30);

    /// <param name="comes">Whether the run restores a file before it is needed.</param>
    /// <param name="startsDocker">Whether the run starts Docker before it is needed.</param>
    public static IEnumerable<Finding> Evaluate(
        HostMeasurement host,
        DateTimeOffset now,
        Func<string, bool> comes,
        bool startsDocker
    ) =>
        Docker(host)
            .Concat(NeededDocker(host, startsDocker))
            .Concat(Systemd(host))
            .Concat(Leftovers(host))
            .Concat(
                host.Certificates.SelectMany(certificate =>
                    certificate.Problem is { } problem
                        ? [Unusable(host, certificate.Path, problem, comes)]
                        : Certificate(host, certificate, now, comes(certificate.Path))
                )
            );

    private static IEnumerable<Finding> Docker(HostMeasurement host)
    {
        if (host.Docker is { IsLoop: true })
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Docker.Loop,
                host.Host,
                $"Docker on {host.Host} stores its images and containers in a file on a loop device; direct-lvm or overlay2 is recommended",
                "give Docker a logical volume of its own: `dm.thinpooldev` in its storage options, or use overlay2"
            );
        }
    }

    // On other hosts, nothing that is restored runs in containers.
    private static IEnumerable<Finding> NeededDocker(HostMeasurement host, bool isStarted)
    {
        if (host.Docker is not { } docker || !host.Roles.Any(role => role is RoleNames.Worker or RoleNames.Rancher))
        {
            yield break;
        }

        if (docker.Version is null && !isStarted)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Docker.Silent,
                host.Host,
                $"Docker is installed on {host.Host} and does not answer",
                "start it there with `systemctl start docker`, or give the account permission to use it"
            );
        }

        if (docker.StorageDriver is "vfs" or "aufs")
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Docker.DriverUnfit,
                host.Host,
                $"Docker on {host.Host} uses the storage driver {docker.StorageDriver}; overlay2 is recommended",
                "set storage-driver in /etc/docker/daemon.json there before you create containers: changing it hides those of the old driver"
            );
        }
    }

    private static IEnumerable<Finding> Systemd(HostMeasurement host)
    {
        if (host.SystemdVersion is { } version and < OldestSystemd)
        {
            yield return new Finding(
                Severity.Warning,
                Codes.Host.SystemdOld,
                host.Host,
                $"systemd of {host.Host} is {version}; {OldestSystemd} or newer is recommended",
                "use a newer release of the distribution"
            );
        }
    }

    private static IEnumerable<Finding> Leftovers(HostMeasurement host) =>
        host.OldData.Select(folder => new Finding(
            Severity.Notice,
            Codes.Host.OldData,
            host.Host,
            $"{folder} on {host.Host} holds data of an etcd that the inventory does not name",
            $"make sure that nothing starts on it: mv {folder} {folder}.old"
        ));

    private static Finding Unusable(HostMeasurement host, string path, string problem, Func<string, bool> comes) =>
        comes(path)
            ? new Finding(
                Severity.Notice,
                Codes.Certificate.Unusable,
                host.Host,
                $"{path} on {host.Host}: {problem}; it comes with the keys that this host gets"
            )
            : new Finding(
                Severity.Critical,
                Codes.Certificate.Unusable,
                host.Host,
                $"{path} on {host.Host}: {problem}",
                "put it there, readable by root; if a key bundle contains it, list this host under keys.bundles in the inventory, or restore it first: `dr-restore run POINT --inventory FILE --only keys`"
            );

    private static IEnumerable<Finding> Certificate(
        HostMeasurement host,
        CertificateFacts one,
        DateTimeOffset now,
        bool isReplaced
    )
    {
        if (one.ValidUntil < now)
        {
            yield return Bad(
                Codes.Certificate.Expired,
                $"{one.Path} on {host.Host} expired on {one.ValidUntil:yyyy-MM-dd}",
                "issue a new one"
            );
        }
        else if (one.ValidFrom > now)
        {
            yield return Bad(
                Codes.Certificate.TooEarly,
                $"{one.Path} on {host.Host} is valid from {one.ValidFrom:yyyy-MM-dd HH:mm} only",
                "check the clocks first, then issue a new one"
            );
        }
        else if (one.ValidUntil < now + s_soon)
        {
            yield return Bad(
                Codes.Certificate.ExpiresSoon,
                $"{one.Path} on {host.Host} expires on {one.ValidUntil:yyyy-MM-dd}",
                "issue a new one",
                Severity.Warning
            );
        }

        if (one.MissingNames.Count > 0)
        {
            yield return Bad(
                // A separate code, because a member that its peers reject never joins, unless the run restores another certificate.
                one.IsRefusedByPeers && !isReplaced
                    ? Codes.Certificate.PeerName
                    : Codes.Certificate.OtherName,
                $"{one.Path} on {host.Host} is not valid for {string.Join(", ", one.MissingNames)}, which clients or peers will connect to",
                "issue one with these subject alternative names; if a point contains such a certificate, restore it: `dr-restore run POINT --inventory FILE --only keys`"
            );
        }

        Finding Bad(string code, string message, string hint, Severity severity = Severity.Critical) =>
            new(severity, code, host.Host, message, hint);
    }
}
