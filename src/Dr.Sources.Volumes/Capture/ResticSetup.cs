using System.Runtime.CompilerServices;
using Dr.Errors;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Makes sure that a repository exists, and that the password of this machine opens it.</summary>
internal sealed class ResticSetup(VolumeTools tools, SourceStorage storage, LocalRestic restic)
{
    private readonly ResticWriter _writer = new(storage.Store, restic.Files);
    private readonly ResticKeys _keys = new(tools.Random, tools.Clock);

    /// <summary>The last capture that has used the repository, whose password no point may have; null if none is known.</summary>
    public NamespaceCapture? Capture { get; init; }

    /// <summary>Calls <see cref="AddPasswordAsync"/> for every repository of a cluster.</summary>
    /// <returns>The errors.</returns>
    public static async Task<IReadOnlyList<DrException>> AddPasswordsAsync(
        VolumeTools tools,
        SourceStorage storage,
        CancellationToken cancellationToken
    )
    {
        var failures = new List<DrException>();
        await TryAsync(async () =>
        {
            var log = CaptureLog.Of(storage);
            var captures = await log.ListAsync(null, cancellationToken);
            var listing = await VolumesListing.ReadAsync(storage.Store, storage.Layout, cancellationToken);
            foreach (
                var files in listing
                    .Repositories.Where(repository => repository.Sizes.ContainsKey(ResticFile.Configuration))
                    .Select(repository => repository.Files)
            )
            {
                var restic = new LocalRestic(
                    tools,
                    (await tools.RequireAsync(cancellationToken)).Program,
                    files,
                    ResticPassword.Derive(storage)
                );
                var last = captures[RepositoryPath.OwnerOf(files.Repository)].FirstOrDefault();
                var setup = new ResticSetup(tools, storage, restic)
                {
                    Capture = last is null ? null : await log.FindAsync(last, cancellationToken),
                };
                await TryAsync(() => setup.AddPasswordAsync(cancellationToken));
            }
        });
        return failures;

        async Task TryAsync(Func<Task> work)
        {
            try
            {
                await work();
            }
            catch (DrException exception) when (exception.Code != ErrorCode.Cancelled)
            {
                failures.Add(exception);
            }
        }
    }

    /// <summary>Adds the password of a new signing key to a repository that exists.</summary>
    /// <exception cref="DrException">This machine cannot open the repository.</exception>
    public async Task AddPasswordAsync(CancellationToken cancellationToken)
    {
        await _writer.RequireSameRepositoryAsync(cancellationToken);
        if (await FindOldPasswordAsync(cancellationToken) is { } old)
        {
            var reader = await new LocalRestic(tools, restic.Program, restic.Files, old).ReaderAsync(cancellationToken);
            await _writer.PutAsync(
                ResticFile.Keys,
                _keys.NewKeyFile(reader.Cipher, restic.Password),
                cancellationToken
            );
        }
    }

    /// <summary>The password of an earlier signing key; null if the current password opens the repository.</summary>
    /// <exception cref="DrException">This machine cannot open the repository.</exception>
    public async Task<string?> FindOldPasswordAsync(CancellationToken cancellationToken)
    {
        var result = await restic.ReadAsync(["cat", "config"], null, cancellationToken);
        if (result.ExitCode != ResticOutput.WrongPassword)
        {
            return result.Succeeded ? null : throw restic.Failure("read the configuration", result);
        }

        await foreach (var password in EarlierPasswordsAsync(cancellationToken).OfType<string>())
        {
            var old = new LocalRestic(tools, restic.Program, restic.Files, password);
            if ((await old.ReadAsync(["cat", "config"], null, cancellationToken)).Succeeded)
            {
                return password;
            }
        }

        throw new KeyException(
            $"cannot open {restic.Files.Description}: its password belongs to another signing key, and no identity here opens a point that holds it",
            "run `dr-service init --kit FILE` with the kit of the earlier points; or list the old public key under signing.trusted and an identity of the earlier points under identities, for one backup"
        );
    }

    /// <summary>Call it if the repository has no configuration.</summary>
    /// <returns>Its key files.</returns>
    /// <exception cref="IntegrityException">It has other files.</exception>
    public async Task<IEnumerable<ResticFile>> RequireEmptyAsync(CancellationToken cancellationToken)
    {
        var stored = (await restic.Files.ListAsync(null, cancellationToken)).Keys;
        if (stored.Any(file => file.Type != ResticFile.Keys))
        {
            throw new IntegrityException(
                $"cannot open {restic.Files.Description}: it holds data, but its file config is missing",
                "put that file back from an older version in the bucket, or from a copy of the store"
            );
        }

        return stored;
    }

    /// <exception cref="DrException">The repository cannot be created.</exception>
    public async Task CreateAsync(CancellationToken cancellationToken)
    {
        await _writer.RequireSameRepositoryAsync(cancellationToken);
        // The key of an attempt that was killed before the configuration has another master key, and restic might choose it.
        foreach (var key in await RequireEmptyAsync(cancellationToken))
        {
            await RemoveAsync(key, cancellationToken);
        }

        var master = _keys.NewMasterKey();
        await _writer.PutAsync(ResticFile.Keys, _keys.NewKeyFile(master, restic.Password), cancellationToken);
        await _writer.PutAsync(ResticFile.Config, _keys.NewConfiguration(master), cancellationToken);
    }

    // Null for each that no identity of this machine opens.
    private async IAsyncEnumerable<string?> EarlierPasswordsAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        yield return Capture is null ? null : ResticPassword.Find(storage, Capture);
        var points = (await storage.Catalog().ListAsync(cancellationToken)).Points.Select(entry => entry.Point);
        foreach (var same in points.GroupBy(point => VolumesFacts.Of(point.Manifest).PasswordId))
        {
            yield return await ResticPassword.FindAsync(storage, same, cancellationToken);
        }
    }

    private async Task RemoveAsync(ResticFile key, CancellationToken cancellationToken)
    {
        try
        {
            await storage.Store.DeleteAsync(restic.Files.KeyOf(key), cancellationToken);
        }
        catch (StoreException exception) when (exception.Kind == StoreErrorKind.Denied)
        {
            // Without the cause, which would stop the other sources.
            throw new SourceUnavailableException(
                $"cannot create {restic.Files.Description}: an interrupted attempt left {key}, and {exception.Message}",
                "delete that object with an account that may, then run the backup again"
            );
        }
    }
}
