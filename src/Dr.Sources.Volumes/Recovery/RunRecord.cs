using System.Text.Json;
using Dr.Infrastructure.Hosts;
using Dr.Json;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>A file in the run's folder, with a result that a step has reached before its end.</summary>
internal static class RunRecord
{
    /// <returns>Null if no earlier attempt has saved it.</returns>
    public static async Task<T?> LoadAsync<T>(string file, CancellationToken cancellationToken)
        where T : class =>
        File.Exists(file)
            ? JsonSerializer.Deserialize<T>(await File.ReadAllBytesAsync(file, cancellationToken), DrJson.Options)
            : null;

    public static Task SaveAsync<T>(string file, T value, TimeProvider clock) =>
        new LocalHost("this machine", clock).PutAsync(
            file,
            new MemoryStream(DrJson.ToBytes(value)),
            CancellationToken.None
        );
}
