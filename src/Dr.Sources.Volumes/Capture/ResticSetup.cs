using Dr.Errors;
using Dr.Modules.Sources;
using Dr.Sources.Volumes.Format;
using Dr.Sources.Volumes.Gateway;
using Dr.Sources.Volumes.Restic;
using Dr.Stores;

namespace Dr.Sources.Volumes.Capture;

/// <summary>Makes sure that the cluster's repository exists, and that the password of this machine opens it.</summary>
internal sealed class ResticSetup(VolumeTools tools, SourceStorage storage, LocalRestic restic)
{
    private readonly GatewayRights _rights = GatewayRights.Initialize(
        new ResticWriter(storage.Store, restic.Files, null)
    );

    /// <param name="stored">The files of the repository.</param>
    /// <param name="earlier">Of the last backup.</param>
    /// <exception cref="DrException">The repository cannot be created or opened.</exception>
    public async Task RunAsync(
        IReadOnlyCollection<ResticFile> stored,
        VolumesFacts earlier,
        CancellationToken cancellationToken
    )
    {
        if (!stored.Contains(ResticFile.Configuration))
        {
            await CreateAsync(stored, cancellationToken);
        }
        // Opening the repository takes half a second, which is saved if the last backup used this password.
        else if (
            earlier.PasswordId != ResticPassword.IdOf(restic.Password)
            && await FindOldPasswordAsync(cancellationToken) is { } old
        )
        {
            var result = await new LocalRestic(tools, restic.Program, restic.Files, old).WriteAsync(
                _rights,
                ["key", "add", "--new-password-file", "/dev/stdin"],
                restic.Password,
                cancellationToken
            );
            if (!result.Succeeded)
            {
                throw restic.Failure("add the password of the new signing key", result);
            }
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

        var points = (await storage.Catalog().ListAsync(cancellationToken)).Points.Select(entry => entry.Point);
        return await ResticPassword.FindAsync(storage, points, cancellationToken)
            ?? throw new KeyException(
                $"cannot open {restic.Files.Description}: its password belongs to another signing key, and no identity here opens a point that holds it",
                "list the old public key under signing.trusted and an identity of the earlier points under identities, for one backup"
            );
    }

    private async Task CreateAsync(IReadOnlyCollection<ResticFile> stored, CancellationToken cancellationToken)
    {
        if (stored.Any(file => file.Type != ResticFile.Keys))
        {
            throw new IntegrityException(
                $"cannot open {restic.Files.Description}: it holds data, but its file config is missing",
                "put that file back from an older version in the bucket, or from a copy of the store"
            );
        }

        // restic writes its key before the configuration, and refuses to start again if it was killed between the two.
        foreach (var key in stored)
        {
            await RemoveAsync(key, cancellationToken);
        }

        if (await restic.WriteAsync(_rights, ["init"], "", cancellationToken) is { Succeeded: false } result)
        {
            throw restic.Failure("create the configuration", result);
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
