using System.Text;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Etcd.Snapshots;
using Dr.Sources.Kubernetes.Planning;

namespace Dr.History.Changes;

/// <summary>Reads the containers of a pod in etcd. The field numbers are those of <c>k8s.io/api/core/v1/generated.proto</c>.</summary>
internal static class StoredPod
{
    /// <inheritdoc cref="ImageRun.In"/>
    /// <returns>None if the value is encrypted.</returns>
    public static List<ImageRun> ImagesOf(ReadOnlySpan<byte> value, DateTimeOffset seenAt)
    {
        if (StoredValue.Of(value).Object?.Kind != "Pod")
        {
            return [];
        }
        return value.StartsWith("{"u8)
            ? [.. ImageRun.In(ServedJson.Read(value.ToArray()), seenAt)]
            : OfProtobuf(Field(value[4..], 2), seenAt);
    }

    private static List<ImageRun> OfProtobuf(ReadOnlySpan<byte> pod, DateTimeOffset seenAt)
    {
        // In the spec, 2 is a container and 20 an init container, with its name in 1 and its image in 2.
        var images = new Dictionary<string, string>();
        for (var spec = new ProtobufScan(Field(pod, 2)); spec.MoveNext(); )
        {
            if (spec.Field is 2 or 20)
            {
                images[Text(spec.Bytes, 1)] = Text(spec.Bytes, 2);
            }
        }

        // In the status, they are 8 and 10, with the imageID in 7.
        var runs = new List<ImageRun>();
        for (var status = new ProtobufScan(Field(pod, 3)); status.MoveNext(); )
        {
            if (
                status.Field is 8 or 10
                && images.TryGetValue(Text(status.Bytes, 1), out var image)
                && Text(status.Bytes, 7) is [_, ..] id
                && (StartOf(Field(status.Bytes, 2)) ?? StartOf(Field(status.Bytes, 3))) is { } startedAt
            )
            {
                runs.Add(new(image, ImageRun.DigestOf(id), startedAt, seenAt));
            }
        }
        return runs;
    }

    // A state is running (2), with its start in 1, or terminated (3), with its start in 5.
    private static DateTimeOffset? StartOf(ReadOnlySpan<byte> state)
    {
        var time = Field(state, 2).IsEmpty ? Field(Field(state, 3), 5) : Field(Field(state, 2), 1);
        return time.IsEmpty ? null : DateTimeOffset.FromUnixTimeSeconds((long)ProtobufScan.At(time, 1).Number);
    }

    private static string Text(ReadOnlySpan<byte> message, int number) =>
        Encoding.UTF8.GetString(Field(message, number));

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int number) =>
        ProtobufScan.At(message, number).Bytes;
}
