using Dr.Infrastructure.FileSystem;
using Dr.Infrastructure.KubernetesApi;

namespace Dr.Sources.Kubernetes.Capture;

/// <summary>Lists one type exactly and exports its objects.</summary>
internal sealed class TypeReader(ApiClient client, ObjectExporter exporter, string scratch)
{
    /// <summary>Complete, gone, or refused by the server.</summary>
    /// <exception cref="ClusterException">The list failed.</exception>
    /// <exception cref="Dr.Errors.IntegrityException">The server returned an invalid object.</exception>
    public async Task<TypeExport> ReadAsync(ResourceType type, CancellationToken cancellationToken)
    {
        var export = new TypeExport(type, new ScratchStream(scratch));
        try
        {
            if (!await TryFillAsync(export, cancellationToken))
            {
                export.Vanish();
            }

            return export;
        }
        catch (ClusterException refusal) when (ExportGaps.IsOfOneType(refusal))
        {
            export.Refuse(refusal);
            exporter.Forget(type);
            return export;
        }
        catch
        {
            export.Dispose();
            throw;
        }
    }

    /// <summary>False if the server no longer serves the type.</summary>
    private async Task<bool> TryFillAsync(TypeExport export, CancellationToken cancellationToken)
    {
        try
        {
            await FillAsync(export, cancellationToken);
            return true;
        }
        catch (ClusterException e) when (e.Kind == ClusterErrorKind.NotFound)
        {
            if (await new Discovery(client).IsServedAsync(export.Type, cancellationToken))
            {
                throw;
            }

            return false;
        }
        catch (ClusterException e) when (e.Status?.Code >= 500)
        {
            // The outage of etcd is not the failure of one type.
            await client.RequireEtcdAsync(cancellationToken);
            throw;
        }
    }

    private async Task FillAsync(TypeExport export, CancellationToken cancellationToken)
    {
        await foreach (var happened in new ObjectList(client, export.Type).ReadAsync(cancellationToken))
        {
            switch (happened)
            {
                case ListStarted started:
                    export.Begin(started.Attempt);
                    exporter.Forget(export.Type);
                    break;
                case ListedObject listed:
                    exporter.Take(export, listed.ToJson());
                    break;
                case ListEnded ended:
                    export.End = ended;
                    break;
            }
        }
    }
}
