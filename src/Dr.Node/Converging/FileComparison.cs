using Dr.Node.Files;
using Dr.Node.Linux;
using Dr.Node.Protocol;

namespace Dr.Node.Converging;

/// <summary>The part of a <see cref="VolumeComparison"/> for entries that are not directories.</summary>
internal sealed class FileComparison(TrackedVolume volume, MappedFiles mapped, AsideLimits limits, Differences found)
{
    public void Run(EntryName entry, OpenDirectory parent, in FileStatus status)
    {
        if (entry.File?.Inode != status.Inode || entry.File.IsRegular != status.IsRegularFile)
        {
            found.Remove(entry);
        }

        var known = entry.File;
        if (
            known?.Metadata is null
            && volume.Baseline.Contains(entry.KeyOf(status))
            && mapped.Flush(parent, FileName.FromRaw(entry.Name), status)
        )
        {
            entry.Directory.Files![entry.Name] = TrackedFile.Of(status, null, null);
            volume.Links.RecordUnchanged(status);
            return;
        }

        if (known?.Content is { } content && TryKeep(entry, content, status))
        {
            return;
        }

        var file = known;
        if (file?.Metadata is null || file.Stamp != status.Stamp)
        {
            var copy = known?.Content ?? (status.IsRegularFile ? new AsideFile(limits) : null);
            file = TrackedFile.Of(status, MetadataReader.Read(parent, entry.Name, status), copy);
            entry.Directory.Files![entry.Name] = file;
            found.Add(entry);
        }

        if (file.Content is null)
        {
            return;
        }

        if (!volume.IsFrozen && file.Content.MustRest(status))
        {
            found.Add(entry);
            volume.Polled.Add(entry);
            return;
        }

        volume.Budget.Record(file.Content, status.Size);
        Read(entry, parent, file.Content, status);
    }

    /// <returns>False if the file must be read.</returns>
    private bool TryKeep(EntryName entry, AsideFile content, in FileStatus status)
    {
        var hasSameAccess =
            entry.File!.Metadata is { } old
            && (old.Mode, old.User, old.Group) == (status.Mode, status.User, status.Group);
        if (content.Growing is null)
        {
            if (!content.IsSettled || !content.HasStampOf(status))
            {
                return false;
            }
        }
        else if (hasSameAccess && status.Size >= content.Copy.Length && (!content.IsSmall || content.RereadStart()))
        {
            // The start of a large file is read again only once, by the audit.
            found.HasGrown |= !content.HasStampOf(status);
        }
        else
        {
            content.EndGrowth();
            found.Add(entry);
            return false;
        }

        PollIfNeeded(entry, content);
        return true;
    }

    private void Read(EntryName entry, OpenDirectory parent, AsideFile content, in FileStatus status)
    {
        try
        {
            using var source = parent.OpenFile(FileName.FromRaw(entry.Name));
            // If it has just been replaced, the last round of a volume that does not converge must still have one of its versions.
            var opened = FileStatus.Of(source);
            var isReplaced = !opened.IsSameFile(status);
            if (
                content.Read(
                    source,
                    isReplaced ? opened : status,
                    distrustsStamp: isReplaced || mapped.Contains(status.Inode)
                ) || isReplaced
            )
            {
                found.Add(entry);
            }

            PollIfNeeded(entry, content);
        }
        catch (RequestFailedException exception) when (exception.Kind == FailureKind.NotFound)
        {
            found.Remove(entry);
            volume.Polled.Add(entry);
        }
    }

    private void PollIfNeeded(EntryName entry, AsideFile content)
    {
        if (content.NeedsPolling)
        {
            volume.Polled.Add(entry);
        }
    }
}
