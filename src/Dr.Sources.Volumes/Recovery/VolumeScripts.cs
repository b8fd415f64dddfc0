using Dr.Infrastructure.Hosts;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>The scripts that restore one volume on its node. They keep their state on the node, so each can be killed and repeated.</summary>
internal static class VolumeScripts
{
    public const string Staged = "staged";
    public const string Placed = "placed";
    public const string Kept = "kept";
    public const string Recovered = "recovered";

    /// <summary>Prints a file below the directory <c>$1</c>. Folders do not count as data, because a kubelet creates one for each <c>subPath</c>.</summary>
    public const string FirstFile = """
        cd "$1/" && LC_ALL=C find . -mindepth 1 -regextype posix-extended \( -name lost+found -o -name '.dr-restore-*' -o -name '.dr-before-*' -o -regex "${left_out:-none}" \) -prune -o ! -type d -print -quit
        """;

    /// <summary>Begins the other scripts.</summary>
    public static readonly string Places =
        $"first_file() {{ {FirstFile}; }}\n" + EmbeddedScript.Read(typeof(VolumeScripts), "volume-places.sh");

    private static readonly string s_restore = Places + EmbeddedScript.Read(typeof(VolumeScripts), "restore-files.sh");

    public static readonly string Stage = s_restore + EmbeddedScript.Read(typeof(VolumeScripts), "stage-volume.sh");

    public static readonly string Patch = s_restore + EmbeddedScript.Read(typeof(VolumeScripts), "patch-volume.sh");

    public static readonly string Survey = Places + EmbeddedScript.Read(typeof(VolumeScripts), "survey-volume.sh");

    public static readonly string Close = Places + EmbeddedScript.Read(typeof(VolumeScripts), "close-volume.sh");

    public static readonly string Discard = Places + EmbeddedScript.Read(typeof(VolumeScripts), "discard-stage.sh");

    public static readonly string DiscardPartial =
        Places + """[ -e "$stage/staged" ] || [ -e "$stage/adopting" ] || rm -rf -- "$stage" "$list" """;

    public static readonly string Recovery = Places + EmbeddedScript.Read(typeof(VolumeScripts), "recovery-state.sh");

    public static readonly string Place = Places + EmbeddedScript.Read(typeof(VolumeScripts), "place-volume.sh");
}
