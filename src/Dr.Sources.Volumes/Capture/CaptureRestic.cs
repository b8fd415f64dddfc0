using Dr.Errors;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Opens the repositories of a cluster for a backup, with the password of this machine.</summary>
internal sealed class CaptureRestic(VolumeTools tools, SourceContext context, string program)
{
    private readonly SourceStorage _storage = context.RequiredStorage;
    private readonly string _password = ResticPassword.Derive(context.RequiredStorage);

    /// <exception cref="DrException">restic or the signing key is missing.</exception>
    public static async Task<CaptureRestic> FindAsync(
        VolumeTools tools,
        SourceContext context,
        CancellationToken cancellationToken
    ) => new(tools, context, (await tools.RequireAsync(cancellationToken)).Program);

    /// <param name="unused">See <see cref="ResticFiles.Without"/>.</param>
    public LocalRestic Open(string repository, IReadOnlySet<string>? unused = null)
    {
        var files = new ResticFiles(_storage.Store, _storage.Layout, repository)
        {
            Cache = new IndexCache(context.State, context.Cluster, repository),
        };
        return new LocalRestic(tools, program, unused is null ? files : files.Without(unused), _password);
    }
}
