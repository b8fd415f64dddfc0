using Dr.Errors;
using Dr.Infrastructure.Wording;
using Dr.Modules.Nodes;
using Dr.Node.Protocol;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Restic;

namespace Dr.Sources.Volumes.Images;

/// <summary>Which files of a server's container are its programs.</summary>
internal static class ImageSelection
{
    // Far more than an image has. Such a container keeps data beside its programs.
    private const long MaxBytes = 8L << 30;

    // Not /etc, /run, /tmp, /var and the home directories, where entry points write passwords.
    private static readonly string[] s_usual = ["bin", "sbin", "lib", "lib64", "usr", "opt", "nix", "etc/alternatives"];

    private static readonly string[] s_ofPrefix = ["bin", "lib", "lib64", "share"];

    private static readonly string[] s_skipped =
    [
        .. FileScan.OwnDirectories,
        // What an entry point or a server writes below /opt and /usr/local.
        .. "conf certs secrets logs tmp *.cnf *.conf *.key *.pem *.log *.pid *.sock .*pass __pycache__".Split(' '),
        // Manuals, translations and compilers, which are often half of an image.
        .. "doc man info include i18n *.mo *.a bitcode libLLVM* libz3*".Split(' '),
    ];

    /// <exception cref="NoImageException">The server has no programs that Dr stores.</exception>
    /// <exception cref="DrException">The node cannot be reached, or the server has ended.</exception>
    public static async Task<ImageOpened> OpenAsync(
        NodeSession session,
        DatabaseServer server,
        CancellationToken cancellationToken
    )
    {
        ImageOpened image;
        try
        {
            var request = new OpenImage(server.Process.Key, PathsOf(server), s_skipped);
            image = await session.RequestAsync(request, cancellationToken);
        }
        catch (NodeException exception) when (exception.Kind == FailureKind.NotInContainer)
        {
            throw new NoImageException("its server does not run in a container") { IsOnNode = true };
        }

        var program = server.Process.Program[1..];
        bool HasProgram(string path) => FileScan.IsWithin(program, path);
        if (image.Mounts.Any(HasProgram) || !image.Paths.Any(HasProgram))
        {
            throw new NoImageException("its server's program is not part of its image");
        }

        return image.Bytes <= MaxBytes
            ? image
            : throw new NoImageException($"its programs are larger than {HumanText.Size(MaxBytes)}");
    }

    /// <summary>The same, in a session of its own.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public static async Task<ImageOpened> ListAsync(DatabaseServer server, CancellationToken cancellationToken)
    {
        await using var session = server.Process.StartSession();
        return await OpenAsync(session, server, cancellationToken);
    }

    /// <summary>The arguments with which <c>restic backup</c> reads the same files, in the directory of the image.</summary>
    public static IEnumerable<string> ResticArguments(ImageOpened image)
    {
        var mounts = image.Mounts.Select(mount => ResticPattern.Literal($"{image.Directory}/{mount}"));
        return [.. s_skipped.Concat(mounts).Select(pattern => $"--exclude={pattern}"), "--", .. image.Paths];
    }

    private static List<string> PathsOf(DatabaseServer server)
    {
        var program = server.Process.Program[1..];
        var prefix = FileSamples.DirectoryOf(FileSamples.DirectoryOf(program));
        var all = s_usual
            .Union(s_ofPrefix.Select(name => Path.Join(prefix, name)))
            .Union([program, .. server.Engine.Server!.OtherImagePaths])
            .ToList();
        return all.FindAll(path => !all.Exists(outer => outer != path && FileScan.IsWithin(path, outer)));
    }
}

/// <param name="reason">Names nothing in the container, because it is stored in clear.</param>
internal sealed class NoImageException(string reason) : Exception(reason)
{
    /// <summary>The server runs the programs of its node.</summary>
    public bool IsOnNode { get; init; }
}
