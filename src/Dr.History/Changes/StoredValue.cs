using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Infrastructure.KubernetesApi;
using Dr.Json;
using Dr.Modules.Browsing;
using Dr.Sources.Etcd.Snapshots;

namespace Dr.History.Changes;

/// <summary>What a history needs to know about a value in etcd. An API server stores built-in types as protobuf, and custom ones as JSON.</summary>
/// <param name="Fingerprint">Equal if two values differ only in their status and in the server's own records.</param>
internal sealed record StoredValue(UInt128 Fingerprint)
{
    // These have their status in field 3. Other types have content there.
    private static readonly HashSet<string> s_withStatus =
    [
        "APIService",
        "CertificateSigningRequest",
        "CronJob",
        "CustomResourceDefinition",
        "DaemonSet",
        "Deployment",
        "FlowSchema",
        "HorizontalPodAutoscaler",
        "Ingress",
        "Job",
        "Namespace",
        "Node",
        "PersistentVolume",
        "PersistentVolumeClaim",
        "Pod",
        "PodDisruptionBudget",
        "PriorityLevelConfiguration",
        "ReplicaSet",
        "ReplicationController",
        "ResourceClaim",
        "ResourceQuota",
        "Service",
        "ServiceCIDR",
        "StatefulSet",
        "StorageVersion",
        "ValidatingAdmissionPolicy",
        "VolumeAttachment",
    ];

    private static readonly string[] s_routineAnnotations =
    [
        "control-plane.alpha.kubernetes.io/leader",
        "deployment.kubernetes.io/revision",
        "endpoints.kubernetes.io/last-change-trigger-time",
    ];

    private static readonly string[] s_outlinedAnnotations =
    [
        "helm.sh/hook",
        "helm.sh/hook-delete-policy",
        "kubernetes.io/config.mirror",
        "kubernetes.io/service-account.uid",
        "meta.helm.sh/release-name",
        "meta.helm.sh/release-namespace",
    ];

    /// <summary>Null unless the value is a readable object.</summary>
    public (string ApiVersion, string Kind, string? Namespace, string Name)? Object { get; init; }

    public string? Uid { get; init; }

    /// <summary>An object with only its names, labels, owners, and the annotations that say who keeps it.</summary>
    public JsonObject? Outline { get; init; }

    /// <summary>A Job that has a condition, so it has finished or is suspended.</summary>
    public bool HasEnded { get; init; }

    /// <summary>A Job that the cluster deletes a while after it has finished.</summary>
    public bool Expires { get; init; }

    public bool IsTerminating { get; init; }

    public bool IsEncrypted { get; init; }

    /// <summary>An API server has written it in an encoding that Dr cannot read, such as CBOR.</summary>
    public bool IsUndecoded { get; init; }

    public static StoredValue Of(ReadOnlySpan<byte> value)
    {
        try
        {
            if (
                (
                    value.StartsWith("k8s\0"u8) ? OfProtobuf(value[4..])
                    : value.StartsWith("{"u8) ? OfJson(value)
                    : null
                ) is
                { } read
            )
            {
                return read;
            }
        }
        catch (Exception exception) when (exception is BoltFormatException or JsonException or ArgumentException)
        {
            // Any client may write any bytes.
        }

        return new(PointItem.FingerprintOf(value))
        {
            IsEncrypted = value.StartsWith("k8s:enc:"u8),
            IsUndecoded = !value.IsEmpty && !value.StartsWith("k8s"u8) && !value.StartsWith("{"u8),
        };
    }

    private static StoredValue? OfJson(ReadOnlySpan<byte> value)
    {
        var content = ServedJson.Read(value.ToArray());
        if (
            (content.TextAt("apiVersion"), content.TextAt("kind"), content.TextAt("metadata", "name"))
            is not
            ({ } version, { } kind, { } name)
        )
        {
            return null;
        }

        var hasEnded = kind == "Job" && content.ListAt("status", "conditions").Count > 0;
        content.Remove("status");
        content.RemoveWithin("metadata", "resourceVersion", "generation", "managedFields");
        return new(PointItem.FingerprintOf(JsonSerializer.SerializeToUtf8Bytes(content, DrJson.Line)))
        {
            Object = (version, kind, content.TextAt("metadata", "namespace"), name),
            Uid = content.TextAt("metadata", "uid"),
            Outline = new JsonObject { ["metadata"] = content["metadata"]!.DeepClone() },
            HasEnded = hasEnded,
            Expires = kind == "Job" && content.At("spec", "ttlSecondsAfterFinished") is not null,
            IsTerminating = content.At("metadata", "deletionTimestamp") is not null,
        };
    }

    // The envelope is runtime.Unknown: the type in field 1, and the object in field 2. Field 1 of an object is its ObjectMeta.
    private static StoredValue? OfProtobuf(ReadOnlySpan<byte> envelope)
    {
        var version = Text(Field(Field(envelope, 1), 1));
        var kind = Text(Field(Field(envelope, 1), 2));
        var metadata = Field(Field(envelope, 2), 1);
        var hash = new XxHash128();
        for (var fields = new ProtobufScan(Field(envelope, 2)); fields.MoveNext(); )
        {
            if (fields.Field != 1 && !(fields.Field == 3 && s_withStatus.Contains(kind)))
            {
                Append(hash, fields);
            }
        }

        // 6 is the resource version, 7 the generation, 12 an annotation and 17 the managed fields.
        for (var fields = new ProtobufScan(metadata); fields.MoveNext(); )
        {
            if (
                fields.Field is not (6 or 7 or 17)
                && !(fields.Field == 12 && s_routineAnnotations.Contains(Text(Field(fields.Bytes, 1))))
            )
            {
                Append(hash, fields);
            }
        }

        return Text(Field(metadata, 1)) is [_, ..] name
            ? new(hash.GetCurrentHashAsUInt128())
            {
                Object = (version, kind, Text(Field(metadata, 3)) is [_, ..] space ? space : null, name),
                Uid = Text(Field(metadata, 5)),
                Outline = OutlineOf(metadata),
                // In a Job, 8 of the spec is ttlSecondsAfterFinished, and 1 of the status is a condition.
                HasEnded = kind == "Job" && Has(Field(Field(envelope, 2), 3), 1),
                Expires = kind == "Job" && Has(Field(Field(envelope, 2), 2), 8),
                IsTerminating = !Field(metadata, 9).IsEmpty,
            }
            : null;
    }

    // 11 is a label, 12 an annotation and 13 an owner reference, whose field 6 says that the owner is the controller.
    private static JsonObject OutlineOf(ReadOnlySpan<byte> metadata)
    {
        var labels = new JsonObject();
        var annotations = new JsonObject();
        var owners = new JsonArray();
        for (var fields = new ProtobufScan(metadata); fields.MoveNext(); )
        {
            var first = fields.Field is 11 or 12 or 13 ? Text(Field(fields.Bytes, 1)) : "";
            if (fields.Field == 11 || (fields.Field == 12 && s_outlinedAnnotations.Contains(first)))
            {
                (fields.Field == 11 ? labels : annotations)[first] = Text(Field(fields.Bytes, 2));
            }
            else if (fields.Field == 13)
            {
                owners.Add(
                    (JsonNode)
                        new JsonObject
                        {
                            ["kind"] = first,
                            ["uid"] = Text(Field(fields.Bytes, 4)),
                            ["controller"] = Number(fields.Bytes, 6) > 0,
                        }
                );
            }
        }

        return new()
        {
            ["metadata"] = new JsonObject
            {
                ["name"] = Text(Field(metadata, 1)),
                ["namespace"] = Text(Field(metadata, 3)),
                ["labels"] = labels,
                ["annotations"] = annotations,
                ["ownerReferences"] = owners,
            },
        };
    }

    private static bool Has(ReadOnlySpan<byte> message, int number) => Number(message, number) is not null;

    private static ulong? Number(ReadOnlySpan<byte> message, int number)
    {
        for (var fields = new ProtobufScan(message); fields.MoveNext(); )
        {
            if (fields.Field == number)
            {
                return fields.Number;
            }
        }

        return null;
    }

    private static void Append(XxHash128 hash, ProtobufScan field)
    {
        hash.Append(MemoryMarshal.AsBytes<ulong>([(ulong)field.Field, field.Number, (ulong)field.Bytes.Length]));
        hash.Append(field.Bytes);
    }

    private static string Text(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes);

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> message, int number) =>
        ProtobufScan.At(message, number).Bytes;
}
