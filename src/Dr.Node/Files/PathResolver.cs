using System.Collections.Concurrent;
using System.Diagnostics;
using Dr.Node.Linux;
using Dr.Node.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Dr.Node.Files;

/// <summary>Carries out <see cref="ResolvePaths"/>, with one thread for each path.</summary>
internal static class PathResolver
{
    public static PathsResolved Resolve(ResolvePaths request)
    {
        var started = Stopwatch.GetTimestamp();
        var resolved = new ConcurrentDictionary<string, ResolvedPath>();
        var threads = request.Paths.Select(path => Background.Start(() => resolved[path] = Resolve(path))).ToList();
        foreach (var thread in threads)
        {
            var remaining = request.Timeout - Stopwatch.GetElapsedTime(started);
            thread.Join(remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero);
        }

        return new PathsResolved(resolved.ToArray().ToDictionary(), MountTable.Read("self"));
    }

    private static ResolvedPath Resolve(string path)
    {
        var descriptor = Libc.Open(path, Libc.OnlyPath | Libc.CloseOnExec);
        if (descriptor < 0)
        {
            return new ResolvedPath(null, IsReadableDirectory: false);
        }

        using var entry = new SafeFileHandle(descriptor, ownsHandle: true);
        var link = $"/proc/self/fd/{descriptor}";
        return new ResolvedPath(new FileInfo(link).LinkTarget, IsReadableDirectory(link));
    }

    private static bool IsReadableDirectory(string path)
    {
        try
        {
            OpenDirectory.Open(path).Dispose();
            return true;
        }
        catch (RequestFailedException)
        {
            return false;
        }
    }
}
