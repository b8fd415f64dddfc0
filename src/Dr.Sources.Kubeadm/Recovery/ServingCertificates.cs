using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Infrastructure.Hosts;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;

namespace Dr.Sources.Kubeadm.Recovery;

/// <summary>Approves the serving certificate that the kubelet of a new node requests. Kubernetes never approves these itself.</summary>
internal sealed class ServingCertificates(KubeadmSession session, ApiClient api)
{
    private const string Script = "[ -e /var/lib/kubelet/pki/kubelet-server-current.pem ]";

    // The kubelet asks as soon as its node has addresses.
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(1);

    /// <summary>Whether it is an open request of that node, for no other names than its own.</summary>
    public static bool MayApprove(JsonObject request, string node, IReadOnlyList<IPAddress> addresses)
    {
        if (
            request.TextAt("spec", "signerName") != "kubernetes.io/kubelet-serving"
            || request.TextAt("spec", "username") != $"system:node:{node}"
            || request.ListAt("status", "conditions").Count > 0
        )
        {
            return false;
        }

        var parsed = CertificateRequest.LoadSigningRequestPem(
            Encoding.ASCII.GetString(Convert.FromBase64String(request.TextAt("spec", "request")!)),
            HashAlgorithmName.SHA256,
            CertificateRequestLoadOptions.UnsafeLoadCertificateExtensions
        );
        return parsed
                .SubjectName.EnumerateRelativeDistinguishedNames()
                .All(part =>
                    part.GetSingleElementValue() is var value
                    && (value == "system:nodes" || value == $"system:node:{node}")
                )
            && parsed
                .CertificateExtensions.OfType<X509SubjectAlternativeNameExtension>()
                .All(names =>
                    names.EnumerateDnsNames().All(name => name == node)
                    && names.EnumerateIPAddresses().All(addresses.Contains)
                );
    }

    /// <summary>Returns when the kubelet has its certificate, or the time is over. The verification reports a kubelet without one.</summary>
    public async Task ApproveAsync(IHost host, CancellationToken cancellationToken)
    {
        var addresses = await new HostProbe(host).AddressesAsync(cancellationToken);
        var approval = new
        {
            Status = new
            {
                Conditions = new[]
                {
                    new
                    {
                        Type = "Approved",
                        Status = "True",
                        Reason = "DrRestore",
                    },
                },
            },
        };
        await new Poll(session.Clock, s_timeout).UntilAsync(
            async () =>
            {
                var requests = await api.ListAsync(ApiTypes.SigningRequests, request => request, cancellationToken);
                foreach (var request in requests.Where(request => MayApprove(request, host.Name, addresses)))
                {
                    await api.MergeAsync(
                        ObjectName.Of(ApiTypes.SigningRequests, request),
                        DrJson.ToBytes(approval),
                        new ApiWrite { Subresource = "approval" },
                        cancellationToken
                    );
                }

                return await host.RunAsync(HostCommand.Shell(Script), cancellationToken);
            },
            result => result.Succeeded,
            cancellationToken
        );
    }
}
