using System.Diagnostics;

namespace Dr.Testing.Servers;

/// <summary>
/// Third-party reference tools, used to check that they read Dr's files and that Dr reads theirs. Installed by
/// <c>eng/packages.sh tests</c>, <c>eng/etcd.sh</c> and <c>eng/mariadb.sh</c>.
/// </summary>
public static class StockTools
{
    public const string Age = "age";
    public const string AgeKeygen = "age-keygen";
    public const string Zstd = "zstd";
    public const string OpenSsl = "openssl";
    public const string S3Cmd = "s3cmd";

    public const string Alertmanager = "prometheus-alertmanager";

    /// <summary>A real browser.</summary>
    public const string Chromium = "/usr/bin/chromium";

    /// <summary>With <c>-m jsonschema</c> it validates documents: package python3-jsonschema.</summary>
    public const string Python = "/usr/bin/python3";

    /// <summary>The kubectl that matches the default API server of the tests.</summary>
    public static string Kubectl => KubernetesVersion.V134.Binary("kubectl");

    public static string Restic => TestCache.Require(Path.Combine("restic", "bin", "restic"), "eng/restic.sh");

    public static string Etcdctl(EtcdVersion version) => version.Binary("etcdctl");

    /// <summary>The offline tool of etcd 3.5. Version 3.4 uses <c>etcdctl snapshot</c> instead.</summary>
    public static string Etcdutl(EtcdVersion version) => version.Binary("etcdutl");

    /// <summary>A PATH with the servers of a proof, without which <c>dr-service check</c> warns.</summary>
    public static string ProofPath =>
        $"{EtcdVersion.V35.Folder}:{Path.GetDirectoryName(KubernetesVersion.V134.Binary("kube-apiserver"))}:{Path.GetDirectoryName(MariaDb("mariadbd"))}";

    /// <summary>One of MariaDB's programs, or <c>mydumper</c> or <c>myloader</c>.</summary>
    public static string MariaDb(string name) =>
        TestCache.Require(Path.Combine("mariadb", "10.11", "bin", name), "eng/mariadb.sh");

    /// <summary>
    /// Runs a tool until it exits. Pass secrets through <paramref name="environment"/> or <paramref name="input"/>, never as arguments.
    /// Throws if the tool cannot start; a non-zero exit code is returned in the result.
    /// </summary>
    public static async Task<ToolResult> RunAsync(
        string program,
        IEnumerable<string> arguments,
        Stream? input = null,
        IReadOnlyDictionary<string, string>? environment = null,
        string? folder = null,
        CancellationToken cancellationToken = default
    )
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = folder ?? "",
        };
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
        using var killed = cancellationToken.Register(() => process.Kill(entireProcessTree: true));
        using var output = new MemoryStream();
        var feeding = FeedAsync(process, input, cancellationToken);
        var reading = process.StandardOutput.BaseStream.CopyToAsync(output, cancellationToken);
        var error = await process.StandardError.ReadToEndAsync(cancellationToken);
        await Task.WhenAll(feeding, reading);
        await process.WaitForExitAsync(cancellationToken);
        return new ToolResult(
            $"{program} {string.Join(' ', start.ArgumentList)}",
            process.ExitCode,
            output.ToArray(),
            error
        );
    }

    private static async Task FeedAsync(Process process, Stream? input, CancellationToken cancellationToken)
    {
        try
        {
            if (input is not null)
            {
                await input.CopyToAsync(process.StandardInput.BaseStream, cancellationToken);
            }

            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // why: the tool exited before reading all its input; its exit code shows whether that was an error
        }
    }
}
