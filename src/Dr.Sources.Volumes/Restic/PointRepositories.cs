using System.Collections.Concurrent;
using Dr.Errors;
using Dr.Infrastructure.FileSystem;
using Dr.Modules.Restores;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;

namespace Dr.Sources.Volumes.Restic;

/// <summary>Opens the repositories of a point's snapshots, each once. Safe for concurrent use.</summary>
/// <param name="cache">See <see cref="LocalRestic.Cache"/>.</param>
internal sealed class PointRepositories(
    VolumeTools tools,
    RestoreSource.FromPoint source,
    string? cache,
    CancellationToken cancellationToken
)
{
    private readonly Lazy<Task<(string Program, Version)>> _restic = new(() => tools.RequireAsync(cancellationToken));
    private readonly Lazy<Task<string>> _password = new(() => ResticPassword.OpenAsync(source, cancellationToken));
    private readonly ConcurrentDictionary<string, LocalRestic> _opened = new();

    /// <inheritdoc cref="GatewayRights.Reads"/>
    public IPackReads? Reads { get; init; }

    /// <param name="index">See <see cref="ResticFiles.Cache"/>.</param>
    public ResticFiles FilesOf(VolumeSnapshot snapshot, IndexCache? index = null) =>
        new(
            snapshot.LocalStore is { } root
                ? new FileSystemObjectStore(new() { Root = root }, tools.Clock, tools.Random)
                : source.Reader.Store,
            source.Reader.Layout,
            snapshot.Repository
        )
        {
            Cache = index,
        };

    /// <exception cref="DrException">restic is missing, or the password cannot be opened.</exception>
    public async Task<LocalRestic> OpenAsync(VolumeSnapshot snapshot)
    {
        var (program, _) = await _restic.Value;
        var password = snapshot.SealedPassword is { } own
            ? source.Reader.OpenSecret(Convert.FromBase64String(own))
            : await _password.Value;
        return _opened.GetOrAdd(
            $"{snapshot.LocalStore}{snapshot.Repository}",
            new LocalRestic(tools, program, FilesOf(snapshot), password) { Cache = cache, Reads = Reads }
        );
    }
}
