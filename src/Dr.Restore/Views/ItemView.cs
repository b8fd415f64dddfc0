using System.Text.Unicode;
using Dr.History.Browsing;

namespace Dr.Restore.Views;

/// <summary>The result of <c>get --json</c>.</summary>
/// <param name="Encoding"><c>utf-8</c>, or <c>base64</c> if the bytes are not text.</param>
internal sealed record ItemView(
    RecoveryPointId Point,
    string Part,
    string Name,
    long Size,
    string Encoding,
    string Content
)
{
    public static ItemView Of(RecoveryPointId point, ItemPath path, byte[] bytes) =>
        Utf8.IsValid(bytes)
            ? new(point, path.Part, path.Name, bytes.Length, "utf-8", System.Text.Encoding.UTF8.GetString(bytes))
            : new(point, path.Part, path.Name, bytes.Length, "base64", Convert.ToBase64String(bytes));
}
