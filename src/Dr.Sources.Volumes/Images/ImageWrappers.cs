using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Images;

/// <summary>Writes the scripts that start the programs of a restored image with its own loader, libraries, locales and data files.</summary>
/// <param name="server">The path of the server's program in the container.</param>
/// <param name="folder">Gets <c>bin</c> and <c>locales</c>.</param>
internal sealed class ImageWrappers(ImageRoot image, string server, string folder)
{
    private const int MaxDirectories = 100;

    // Libraries have the paths of their data compiled in. Each variable overrides one, with the directory that has such an entry.
    private static readonly (string Name, string Entry)[] s_dataVariables =
    [
        ("GCONV_PATH", "gconv-modules"),
        ("ICU_DATA", "icudt*.dat"),
        ("PROJ_DATA", "proj.db"),
        ("PROJ_LIB", "proj.db"),
        ("GDAL_DATA", "gdalvrt.xsd"),
        ("OPENSSL_MODULES", "legacy.so"),
        ("TZDIR", "UTC"),
    ];

    /// <summary>The folder of the scripts.</summary>
    public string Bin => Path.Join(folder, "bin");

    /// <summary>The directory above that of the server's program, on this machine.</summary>
    public string Prefix => image.Resolve($"{server}/../..") ?? image.Folder;

    private string Exports => field ??= string.Join(' ', Variables().Select(SshCommandLine.Quote));

    private string Locales => Path.Join(folder, "locales");

    /// <param name="tools">The names of further programs in the server's directory.</param>
    /// <param name="serverName">The name that the server must see as its own; null for that of its file.</param>
    /// <exception cref="IOException">The image lacks a program or is damaged, or the disk is full.</exception>
    public void Write(IEnumerable<string> tools, string? serverName = null)
    {
        image.MakeLinksRelative();
        if (image.Resolve("/usr/lib/locale/locale-archive") is { } archive)
        {
            LocaleArchive.Unpack(archive, Locales);
        }

        Directory.CreateDirectory(Bin);

        foreach (var name in tools.Union([Path.GetFileName(server)]))
        {
            WriteScript(name, CommandOf(Require($"{server}/../{name}")));
        }

        if (serverName is not null && serverName != Path.GetFileName(server))
        {
            var program = Require(server);
            var link = File.CreateSymbolicLink(Path.Join(folder, serverName), program);
            WriteScript(serverName, [.. CommandOf(program)[..^1], link.FullName]);
        }
    }

    /// <summary>After <see cref="Write"/>: adds those of these programs that the image has.</summary>
    public void AddClients(IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            if (image.Resolve($"{server}/../../bin/{name}") is { } program)
            {
                WriteScript(name, CommandOf(program));
            }
        }
    }

    /// <summary>The last step, after all scripts are written.</summary>
    /// <param name="host">This machine.</param>
    public Task MakeExecutableAsync(IHost host, CancellationToken cancellationToken) =>
        new HostFiles(host).MakeExecutableAsync(Directory.GetFiles(Bin), cancellationToken);

    private void WriteScript(string name, string[] command)
    {
        var words = string.Join(' ', command.Select(SshCommandLine.Quote));
        File.WriteAllText(Path.Join(Bin, name), $"#!/bin/sh\nexport {Exports}\nexec {words} \"$@\"\n");
    }

    private string[] CommandOf(string program)
    {
        if (ElfProgram.LoaderOf(program) is not { } path)
        {
            return [program];
        }

        // The loaders of glibc and of musl both have this option.
        var loader = Require(path);
        string?[] preferred = [$"{Prefix}/lib", $"{image.Folder}/usr/local/lib", Path.GetDirectoryName(loader)];
        var libraries = image.DirectoriesWith("lib*.so*").ToList();
        return [loader, "--library-path", SearchPath(preferred.Intersect(libraries).Union(libraries)), program];
    }

    private IEnumerable<string> Variables()
    {
        yield return $"LOCPATH={Locales}:{image.Folder}/usr/lib/locale";
        yield return "OPENSSL_CONF=/dev/null";

        // For the interpreters of stored functions.
        yield return $"PYTHONHOME={image.Folder}/usr";
        yield return $"PERL5LIB={SearchPath(image.DirectoriesWith("strict.pm").Union(image.DirectoriesWith("Opcode.pm")))}";
        foreach (var (name, entry) in s_dataVariables)
        {
            if (image.DirectoriesWith(entry).FirstOrDefault() is { } directory)
            {
                yield return $"{name}={directory}";
            }
        }
    }

    private static string SearchPath(IEnumerable<string?> directories) =>
        string.Join(':', directories.Take(MaxDirectories));

    private string Require(string path) =>
        image.Resolve(path) ?? throw new IOException($"its image has no {Path.GetFileName(path)}");
}
