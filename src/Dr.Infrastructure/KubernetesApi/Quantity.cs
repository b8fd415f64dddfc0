using k8s.Models;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>Kubernetes' notation for amounts, such as <c>2Gi</c>.</summary>
public static class Quantity
{
    /// <param name="text">As the API server has validated it.</param>
    public static long Bytes(string text) => (long)new ResourceQuantity(text).ToDouble();
}
