using System.Text.RegularExpressions;

namespace Dr.Architecture.Tests;

/// <summary>A host needs only etcd installed before a restore: Dr's scripts work with the tools that are already there.</summary>
public sealed partial class HostScriptTests
{
    private const string OfShell =
        "break case cd command continue do done echo elif else esac eval exec exit export fi for if in kill printf pwd read return set shift then trap umask unset until wait while";

    private const string OfKubeadmShell = "phase quiet";

    private const string OfDetachedServices = "alive";

    private const string OfNodeRestic = "stock supervise";

    private const string OfAwk = "print";

    // why: every distribution with systemd has them, as awk, coreutils, diffutils, findutils, grep, sed, tar, util-linux, and with its C library
    private const string OfEveryHost =
        "awk base64 cat chmod chown chroot cmp cp cut date dd df dirname du env find findmnt flock getconf getent grep head id install ionice journalctl ln ls mkdir mkfifo mount mountpoint mv od readlink renice rm rmdir sed seq setsid sha256sum sleep sort stat sync systemctl systemd-escape tail tar timeout touch tr true truncate uname uniq wc xargs";

    /// <summary>
    /// Programs that a host may lack, and their callers. Each entry needs a fallback, or a report that the program is missing.
    /// </summary>
    private static readonly string[] s_optional =
    [
        // either one connects to other hosts; if both are missing, the ports between hosts are reported as not measured
        "bash in probe-links.sh",
        "bash in SourceReach",
        // only on kubeadm machines. NodeSurvey checks for each before a restore changes anything
        "ctr in survey-node.sh",
        "ctr in extract-etcdutl.sh",
        "kubeadm in survey-node.sh",
        "kubelet in survey-node.sh",
        // only in a rehearsal of a kubeadm cluster, which is refused without them
        "bash in RehearsalFirewall",
        "iptables in survey-node.sh",
        "iptables in RehearsalFirewall",
        // without it, a worker that sends no heartbeat is deleted, with a finding
        "bash in RemoveNodesAction",
        // without it, a kubelet is moved only from the addresses in the point
        "bash in reconnect-kubelet.sh",
        // either names the pause image; a probe that cannot run is a finding
        "ctr in PodNetworkProbe",
        "kubeadm in PodNetworkProbe",
        "nsenter in probe-pod-network.sh",
        // used only if the inventory has containers, and checked beforehand; HostProbe works without it
        "docker in ContainerCollector",
        "docker in ContainerPreflight",
        "docker in inspect-host.sh",
        "docker in ServiceTool",
        "docker in service-functions.sh",
        "docker in start-containers.sh",
        "docker in start-units.sh",
        // any one names the pause image; otherwise the error asks for volumes.helperImage
        "crictl in PauseImage",
        "ctr in PauseImage",
        "docker in PauseImage",
        // any one provides the image of a database; otherwise the restore warns that it was not recovered
        "ctr in with-programs.sh",
        "docker in with-programs.sh",
        // only for `tools fetch`, whose error names it
        "gzip in ProgramDownload",
        // only on Dr's own machine, after discovery has logged in with ssh
        "ssh in ServiceLogins",
        "ssh-keygen in PackagedService",
        "ssh-keygen in ServiceLogins",
        // only in Dr's own image
        "ssh-keygen in ReleaseKeys",
        "nc in probe-links.sh",
        "nc in SourceReach",
        // only with `sudo: true`; SshFailure reports that it is missing
        "sudo in SshCommandLine",
        // only a faster alternative to sha256sum
        "openssl in SshHost",
        // identifies the program that listens on a port, and reports round-trip times
        "ss in inspect-host.sh",
        "ss in HostSurvey",
        "ss in probe-links.sh",
    ];

    [Fact]
    public void A_program_that_a_host_may_lack_is_called_only_where_there_is_a_fallback() =>
        Assert.Equal(
            s_optional.Order(StringComparer.Ordinal),
            SourceAndScriptFiles().Where(IsForHost).SelectMany(Calls).Distinct().Order(StringComparer.Ordinal)
        );

    /// <summary>With the umask of a hardened host, a service could not enter the folder of its keys.</summary>
    [Fact]
    public void Every_mkdir_on_a_host_has_a_mode_or_a_umask()
    {
        var scripts = SourceAndScriptFiles()
            .SelectMany(Scripts)
            .Where(script => script.Contains("mkdir", StringComparison.Ordinal))
            .ToList();

        Assert.NotEmpty(scripts);
        Assert.All(scripts, script => Assert.False(InheritsUmask(script), script));
    }

    [Theory]
    [InlineData("mkdir a", true)]
    [InlineData("mkdir a; umask 077", true)]
    [InlineData("(umask 077; mkdir $(dirname a)); mkdir b", true)]
    [InlineData("(umask 077; mkdir $(dirname a); mkdir b)", false)]
    [InlineData("umask 022; (mkdir a); mkdir b", false)]
    [InlineData("mkdir -m 700 a", false)]
    public void A_umask_applies_only_to_later_commands_of_its_subshell(string script, bool inherits) =>
        Assert.Equal(inherits, InheritsUmask(script));

    private static bool InheritsUmask(string script)
    {
        var (isSet, outer) = (false, new Stack<bool>());
        foreach (var token in Regex.Matches(script, @"[()]|\bumask(?= \d)|\bmkdir(?! -m)").Select(match => match.Value))
        {
            switch (token)
            {
                case "(":
                    outer.Push(isSet);
                    break;
                case ")" when outer.Count > 0:
                    isSet = outer.Pop();
                    break;
                case "umask":
                    isSet = true;
                    break;
                case "mkdir" when !isSet:
                    return true;
            }
        }

        return false;
    }

    private static IEnumerable<string> Calls(string file)
    {
        var caller = IsScript(file) ? Path.GetFileName(file) : Path.GetFileNameWithoutExtension(file);
        string[] known =
        [
            .. OfShell.Split(' '),
            .. OfEveryHost.Split(' '),
            .. OfKubeadmShell.Split(' '),
            .. OfNodeRestic.Split(' '),
            OfDetachedServices,
            OfAwk,
            .. Functions(file),
        ];
        return Scripts(file)
            .SelectMany(script => Call().Matches(script))
            .Select(match => match.Groups[1].Value)
            .Except(known)
            .Select(program => $"{program} in {caller}");
    }

    /// <summary>The shell functions that a C# file and the scripts that it reads define. They share them.</summary>
    private static IEnumerable<string> Functions(string file)
    {
        var reads = ScriptRead.All.Where(read => read.SourceFile == file || read.ScriptFile == file);
        var owners = reads.Select(read => read.SourceFile).ToList();
        var scripts = ScriptRead.All.Where(read => owners.Contains(read.SourceFile)).Select(read => read.ScriptFile);
        return owners
            .Concat(scripts)
            .Append(file)
            .SelectMany(related => Function().Matches(File.ReadAllText(related)))
            .Select(match => match.Groups[1].Value);
    }

    private static IEnumerable<string> SourceAndScriptFiles() =>
        Solution.SourceFiles("src").Concat(Solution.ScriptFiles("src"));

    // An engine's scripts call its own programs, in its container or in a proof.
    private static bool IsForHost(string file) =>
        !file.Contains("/Dr.Sources.Volumes/Engines/", StringComparison.Ordinal);

    private static bool IsScript(string file) => file.EndsWith(".sh", StringComparison.Ordinal);

    private static IEnumerable<string> Scripts(string file)
    {
        var text = File.ReadAllText(file);
        return IsScript(file) ? [Noise().Replace(text, "_")] : InlineScripts(text);
    }

    private static IEnumerable<string> InlineScripts(string source) =>
        source.Contains("HostCommand", StringComparison.Ordinal)
        || source.Contains("KubeadmShell", StringComparison.Ordinal)
        || source.Contains("NodeRestic", StringComparison.Ordinal)
        || source.Contains("SentProgram", StringComparison.Ordinal)
        || source.Contains("Restic.RunAsync", StringComparison.Ordinal)
            ? Script()
                .Matches(source)
                .Select(match => Noise().Replace(match.Groups[1].Value + match.Groups[2].Value, "_"))
            : [];

    /// <summary>Raw string literals, and regular ones that are passed to a host.</summary>
    [GeneratedRegex(
        @"""{3}(.*?)""{3}|(?:HostCommand(?:\.Shell)?\(\[?|Script =)\s*""([^""\n]+)""",
        RegexOptions.Singleline
    )]
    private static partial Regex Script();

    /// <summary>Here-documents, comments, arithmetic and grep patterns in a script.</summary>
    [GeneratedRegex(
        @"<<'?END'?\n.*?\n\s*END$|^\s*#[^\n]*|\$\(\(|grep -\w+ '[^']*'",
        RegexOptions.Singleline | RegexOptions.Multiline
    )]
    private static partial Regex Noise();

    [GeneratedRegex(@"\b([a-z][a-z_]*)\(\)")]
    private static partial Regex Function();

    /// <summary>The first word of a command, after shell keywords and wrapper programs.</summary>
    [GeneratedRegex(
        @"(?:^|[;|&(!`]|(?<!\$)\{)\s*(?:(?:if|then|else|do|while|until|exec|command -v|timeout \S+|\w+=[^\s(]*)\s+)*([a-z][a-z0-9_-]*)(?=[\s;|&]|$)",
        RegexOptions.Multiline
    )]
    private static partial Regex Call();
}
