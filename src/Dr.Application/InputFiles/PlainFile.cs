using System.Formats.Tar;
using System.Text;
using System.Text.RegularExpressions;
using Dr.Errors;
using Dr.Infrastructure.Files;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Archive;
using Dr.Sources.Kubernetes.Trees;

namespace Dr.Application.InputFiles;

/// <summary>Recognises an uncompressed file of stock tools by its content, never by its name.</summary>
public static partial class PlainFile
{
    // Enough for the second meta page of an etcd database with the largest page size.
    private const int HeadSize = 68 * 1024;
    private const string Wanted =
        "--from-file takes an etcd snapshot, a dump of mariadb-dump or mysqldump, or a point's objects.tar";

    /// <param name="path">The file.</param>
    /// <param name="original">The file that the user named, if <paramref name="path"/> is an unpacked copy of it.</param>
    /// <exception cref="DrException">It cannot be read, or has a format that Dr does not restore (<see cref="ErrorCode.Usage"/>).</exception>
    public static RestoreSource Recognise(string path, string? original = null)
    {
        var head = Head(path);
        var text = Encoding.Latin1.GetString(head);
        RestoreSource.FromPlainFile source =
            IsTar(head) ? new RestoreSource.FromArchive(path)
            : IsEtcdDatabase(head) ? new RestoreSource.FromFile(path)
            : new RestoreSource.FromDump(path);
        var refusal = source switch
        {
            RestoreSource.FromArchive when IsOtherArchive(path) =>
                "it is a tar archive, but not the objects.tar of a point",
            RestoreSource.FromDump => WhyNoDump(text),
            _ => null,
        };
        return refusal is null
            ? source with
            {
                Original = original,
            }
            : throw new DrException(ErrorCode.Usage, $"cannot restore {original ?? path}: {refusal}", HintFor(text));
    }

    internal static byte[] Head(string path)
    {
        using var file = Open(path);
        var head = new byte[HeadSize];
        return head[..file.ReadAtLeast(head, HeadSize, throwOnEndOfStream: false)];
    }

    /// <exception cref="DrException">It cannot be opened.</exception>
    internal static FileStream Open(string path)
    {
        try
        {
            return File.OpenRead(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot read {path}: {UnreadableFile.Why(exception, path)}",
                "check the path and its permissions",
                exception
            );
        }
    }

    // pax and ustar both have this mark in the first header
    private static bool IsTar(byte[] head) => head.Length > 262 && head.AsSpan(257, 5).SequenceEqual("ustar"u8);

    private static bool IsOtherArchive(string path)
    {
        try
        {
            using var tar = new TarReader(Open(path));
            while (tar.GetNextEntry() is { } entry)
            {
                if (
                    entry.Name == ArchiveEntries.Index
                    || entry.Name.StartsWith($"{TreePaths.Generic}/", StringComparison.Ordinal)
                )
                {
                    return false;
                }
            }

            return true;
        }
        catch (Exception exception) when (exception is InvalidDataException or FormatException or IOException)
        {
            // why: the object restore reports a damaged archive
            return false;
        }
    }

    // Both meta pages of a bbolt file have its magic number behind the page header. If only one has, the file is a damaged snapshot.
    private static bool IsEtcdDatabase(byte[] head) =>
        Array.Exists(
            [0, 4096, 16384, 65536],
            page => head.AsSpan(Math.Min(page + 16, head.Length)) is [0xED, 0xDA, 0x0C, 0xED, ..]
        );

    private static string? WhyNoDump(string text) =>
        text switch
        {
            _ when string.IsNullOrWhiteSpace(text) => "it is empty",
            _ when IsEncrypted(text) => "it is encrypted with age",
            _ when text.StartsWith("SQLite format 3", StringComparison.Ordinal) => "it is an SQLite database",
            _ when text.StartsWith("PGDMP", StringComparison.Ordinal) || PostgresHeader().IsMatch(text) =>
                "it is a PostgreSQL dump",
            _ when ClientError().Match(text) is { Success: true } error =>
                $"it begins with an error of the dump tool (error {error.Groups["number"].Value}), so the dump has failed",
            _ when Sql().IsMatch(text) => null,
            _ when text.Contains('\0', StringComparison.Ordinal) => "it is a binary file of an unknown format",
            _ => "it is text, but does not begin with an SQL statement",
        };

    private static string HintFor(string text) => IsEncrypted(text) ? "decrypt it first: age -d" : Wanted;

    private static bool IsEncrypted(string text) =>
        text.StartsWith("age-encryption.org/", StringComparison.Ordinal)
        || text.StartsWith("-----BEGIN AGE ", StringComparison.Ordinal);

    private const int Timeout = 10_000;

    [GeneratedRegex(@"\A--\n-- PostgreSQL database ", RegexOptions.None, Timeout)]
    private static partial Regex PostgresHeader();

    [GeneratedRegex(
        @"\A\s*\S*dump\S*: (Got error: |Error |Couldn't execute .*\()(?<number>\d+)",
        RegexOptions.ExplicitCapture,
        Timeout
    )]
    private static partial Regex ClientError();

    // After any comments: a statement, or the end of what was read.
    [GeneratedRegex(
        @"\A(?>(\s+|(--|#).*|/\*(?!M?!)(?s:.*?)(\*/|\z))*)(\z|/\*M?!|(SET|USE|CREATE|DROP|ALTER|INSERT|REPLACE|LOCK|START|BEGIN|DELIMITER|CHANGE|STOP|SELECT|FLUSH)\b)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        Timeout
    )]
    private static partial Regex Sql();
}
