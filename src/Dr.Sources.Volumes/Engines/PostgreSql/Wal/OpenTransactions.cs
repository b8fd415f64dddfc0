using System.Runtime.InteropServices;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Dr.Sources.Volumes.Engines.PostgreSql.Wal;

/// <summary>Counts what each transaction does to each file, until it ends. Pure.</summary>
internal sealed class OpenTransactions
{
    // Each subtransaction has an entry. Beyond this number, the counts are too low.
    private const int MaxOpen = 300_000;

    // The delete of a speculative insertion, and of a row that moves to another partition.
    private const int IsSuper = 1 << 3;
    private const int IsMove = 1 << 4;

    // Of xact.h.
    private const int HasInfo = 0x80;
    private const int HasDatabase = 1 << 0;
    private const int HasSubtransactions = 1 << 1;
    private const int HasFiles = 1 << 2;
    private const int HasInvalidations = 1 << 3;
    private const int HasPrepared = 1 << 4;
    private const int HasStatistics = 1 << 8;

    private Dictionary<uint, FileUse> _open = [];

    /// <summary>For a restart, which ends them without a record.</summary>
    public void Clear() => _open = [];

    /// <param name="record">Of a row, a page or a new file.</param>
    public void Add(WalRecord record)
    {
        if (record.Transaction == 0 || (_open.Count >= MaxOpen && !_open.ContainsKey(record.Transaction)))
        {
            return;
        }

        var data = record.Decode(out var block);
        var file = record.Kind == WalKind.CreateFile ? RelationFile.Read(data) : block.File;
        var use = UseOf(ref CollectionsMarshal.GetValueRefOrAddDefault(_open, record.Transaction, out _), file);
        switch (record.Kind)
        {
            case WalKind.Insert:
                use.Inserted++;
                break;
            case WalKind.MultiInsert:
                use.Inserted += ReadUInt16LittleEndian(data[2..]);
                break;
            case WalKind.Delete when (data[7] & IsSuper) != 0:
                use.Inserted--;
                break;
            case WalKind.Delete when (data[7] & IsMove) == 0:
                use.Deleted++;
                break;
            case WalKind.Delete or WalKind.Update:
                use.Updated++;
                break;
            case WalKind.NewPage:
                use.IsCopied = true;
                break;
        }
    }

    /// <param name="record">A commit or an abort.</param>
    /// <returns>The counts of the transaction with its subtransactions, the files that it removes, and their ids.</returns>
    public (List<FileUse> Uses, List<RelationFile> Removed, uint[] Ids) End(WalRecord record)
    {
        var data = record.Decode(out _)[sizeof(long)..];
        var info = (record.Info & HasInfo) == 0 ? 0 : ReadInt32LittleEndian(data);
        data = data[Math.Min(data.Length, (info & HasDatabase) == 0 ? 4 : 12)..];
        var children = MemoryMarshal.Cast<byte, uint>(TakeArray(ref data, info & HasSubtransactions, sizeof(uint)));
        var files = TakeArray(ref data, info & HasFiles, RelationFile.Size);
        TakeArray(ref data, info & HasStatistics, record.Major >= 18 ? 16 : 12);
        TakeArray(ref data, info & HasInvalidations, 16);

        var id = (info & HasPrepared) == 0 ? record.Transaction : ReadUInt32LittleEndian(data);
        _open.Remove(id, out var sum);
        foreach (var child in children)
        {
            for (_open.Remove(child, out var use); use is not null; use = use.Next)
            {
                UseOf(ref sum, use.File).Add(use);
            }
        }

        var uses = new List<FileUse>();
        for (; sum is not null; sum = sum.Next)
        {
            uses.Add(sum);
        }

        var removed = new List<RelationFile>();
        for (; !files.IsEmpty; files = files[RelationFile.Size..])
        {
            removed.Add(RelationFile.Read(files));
        }

        return (uses, removed, [id, .. children]);
    }

    private static ReadOnlySpan<byte> TakeArray(scoped ref ReadOnlySpan<byte> data, int flag, int size)
    {
        if (flag == 0)
        {
            return [];
        }

        var items = data.Slice(sizeof(int), ReadInt32LittleEndian(data) * size);
        data = data[(sizeof(int) + items.Length)..];
        return items;
    }

    // The last used file moves to the front, because one transaction may load thousands of tables.
    private static FileUse UseOf(ref FileUse? first, RelationFile file)
    {
        FileUse? before = null;
        var use = first;
        while (use is not null && use.File != file)
        {
            before = use;
            use = use.Next;
        }

        use ??= new(file);
        if (use != first)
        {
            before?.Next = use.Next;
            use.Next = first;
        }

        return first = use;
    }
}

/// <summary>The rows that a transaction has changed in one file.</summary>
internal sealed class FileUse(RelationFile file)
{
    public RelationFile File => file;

    public long Inserted { get; set; }

    public long Updated { get; set; }

    public long Deleted { get; set; }

    /// <summary>It got whole pages, as in <c>VACUUM FULL</c>.</summary>
    public bool IsCopied { get; set; }

    /// <summary>A list takes less memory than a dictionary for each subtransaction.</summary>
    public FileUse? Next { get; set; }

    public void Add(FileUse other)
    {
        Inserted += other.Inserted;
        Updated += other.Updated;
        Deleted += other.Deleted;
        IsCopied |= other.IsCopied;
    }
}
