using System.Text;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.History.Undo;

/// <summary>A field manager that has written an object from a manifest.</summary>
/// <param name="Stamp">Changes when this manager changes the object.</param>
internal sealed record Applier(string Manager, string Stamp)
{
    private static readonly string[] s_clientSide =
    [
        "kubectl-client-side-apply",
        "kubectl-replace",
        "argocd-controller",
    ];

    public bool IsKubectl => Manager.StartsWith("kubectl", StringComparison.Ordinal);

    /// <param name="value">A readable object, as etcd stores it.</param>
    public static List<Applier> In(ReadOnlySpan<byte> value) =>
        value.StartsWith("{"u8) ? InJson(value) : InProtobuf(value[4..]);

    // The records of a release say more exactly what Helm has done.
    private static bool Applies(string manager, string? operation, string? subresource) =>
        manager != "helm"
        && string.IsNullOrEmpty(subresource)
        && (operation == "Apply" || s_clientSide.Contains(manager));

    private static List<Applier> InJson(ReadOnlySpan<byte> value) =>
        [
            .. from entry in new ApiAnswer(value.ToArray()).ToJson().ListAt("metadata", "managedFields")
            let manager = entry.TextAt("manager") ?? ""
            where Applies(manager, entry.TextAt("operation"), entry.TextAt("subresource"))
            select new Applier(manager, entry.TextAt("time") ?? ""),
        ];

    // Field 17 of ObjectMeta is an entry, with its manager in 1, its operation in 2, its time in 4 and its subresource in 8.
    private static List<Applier> InProtobuf(ReadOnlySpan<byte> envelope)
    {
        var appliers = new List<Applier>();
        for (var fields = new ProtobufScan(Field(Field(envelope, 2), 1)); fields.MoveNext(); )
        {
            if (fields.Field == 17 && Applies(Text(fields.Bytes, 1), Text(fields.Bytes, 2), Text(fields.Bytes, 8)))
            {
                appliers.Add(new(Text(fields.Bytes, 1), Convert.ToHexString(Field(fields.Bytes, 4))));
            }
        }

        return appliers;
    }

    private static string Text(ReadOnlySpan<byte> message, int number) =>
        Encoding.UTF8.GetString(Field(message, number));

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int number) =>
        ProtobufScan.At(message, number).Bytes;
}
