namespace Dr.Sources.Volumes.Recovery;

/// <summary>The scripts that restore one volume on its node. They keep their state on the node, so each can be killed and repeated.</summary>
internal static class VolumeScripts
{
    public const string Staged = "staged";
    public const string Placed = "placed";
    public const string Kept = "kept";

    /// <summary>Prints a file below the directory <c>$1</c>. Folders do not count as data, because a kubelet creates one for each <c>subPath</c>.</summary>
    public const string FirstFile = """
        find "$1/" -mindepth 1 \( -name lost+found -o -name '.dr-restore-*' -o -name '.dr-before-*' \) -prune -o ! -type d -print -quit
        """;

    // The files are staged on the volume's own file system, so that putting them in place is a rename.
    public const string Places =
        $"first_file() {{ {FirstFile}; }}\n"
        + """
            path=$(readlink -m -- "$1") run=$2 marker=$3 name=$4 kubelet=$5; shift 5
            [ "$path" != / ] || { echo 'the volume is the root directory' >&2; exit 1; }
            if mountpoint -q "$path"; then mounted=yes stage="$path/.dr-restore-$run" old="$path/.dr-before-$run"
            else mounted= stage="${path%/*}/.dr-restore-$run-${path##*/}" old="$path.before-$run"; fi
            [ -z "$kubelet" ] || [ -n "$mounted" ] || { echo 'the volume is no longer mounted' >&2; exit 1; }
            new="$stage/files/$name"
            entries() { from=$1; shift; find "$from" -mindepth 1 -maxdepth 1 ! -name '.dr-restore-*' ! -name '.dr-before-*' "$@"; }
            has_data() { [ -e "$path" ] && { [ ! -d "$path" ] || ! found=$(first_file "$path") || [ -n "$found" ]; }; }
            used() { [ -e "$path" ] && { [ ! -d "$path" ] || [ -n "$(entries "$path" ! -name lost+found -print -quit)" ]; }; }

            """;

    /// <summary>
    /// Further parameters: <c>SNAPSHOT:PARENT</c>, and <c>keep</c> to leave a directory that holds data. Prints the state, and then the
    /// extended attributes that could not be set.
    /// </summary>
    /// <remarks>
    /// restic fails if it cannot set an attribute, or cannot remove one that the file system adds, such as <c>system.nfs4_acl</c>. It is
    /// then run again without that attribute, which reads the restored files instead of the repository.
    /// </remarks>
    public const string Stage =
        Places
        + """
            [ ! -e "$marker" ] || { echo 'placed'; exit; }
            [ ! -e "$stage/staged" ] || { echo 'staged'; cat "$stage/staged"; exit; }
            if [ "$2" = keep ] && has_data; then rm -rf "$stage"; echo 'kept'; exit; fi
            [ -z "$kubelet" ] || for other in "$path"/.dr-restore-*; do [ -e "$other/staged" ] || [ "$other" = "$stage" ] || rm -rf "$other"; done
            (umask 022; mkdir -p "${stage%/*}/" && umask 077 && mkdir -p "$stage") || exit 1
            refused() { sed -n "s/.*: xattr\.L$1 .* \([A-Za-z0-9_.-]*\): [a-z /]*\$/\2/p" "$work/errors" | sort -u; }
            set -- "$1"; lacking=
            until stock restore "$@" --target "$stage/files" --sparse --verify >/dev/null 2>"$work/errors"; do
              count=$# lacking="$lacking $(refused '\(Set\)')"
              for attribute in $(refused '\(Set\|Remove\)'); do set -- "$@" "--exclude-xattr=$attribute"; done
              [ $# -gt $count ] && [ $# -le 20 ] || { sed -n '1p; $p' "$work/errors" >&2; rm -rf "$stage"; exit 1; }
            done
            [ -d "$new" ] && { sync -f "$stage" 2>/dev/null || sync; } && printf '%s\n' "$lacking" >"$stage/staged" || { rm -rf "$stage"; exit 1; }
            printf 'staged %s\n' "$lacking"
            """;

    /// <summary>Prints where the old data is, if there was any.</summary>
    /// <remarks>Inside a volume, that directory is readable, because mariadb-backup fails on one that is not. Its entries keep their modes.</remarks>
    public const string Place =
        Places
        + """
            set -e; umask 077
            if [ ! -e "$marker" ]; then
              [ -e "$stage/staged" ] || { echo "the restored files are no longer in $stage" >&2; exit 1; }
              if [ -n "$mounted" ]; then
                if [ ! -e "$stage/cleared" ]; then
                  [ ! -e "$new/lost+found" ] || rmdir "$path/lost+found" 2>/dev/null || true
                  if used || { [ -e "$new/lost+found" ] && [ -e "$path/lost+found" ]; }; then
                    (umask 022; mkdir -p "$old"); entries "$path" -exec mv -t "$old" -- {} +
                  fi
                  true >"$stage/cleared"
                fi
                entries "$new" -exec mv -t "$path" -- {} +
                cp -a "$new/." "$path/" 2>/dev/null || { chown --reference="$new" "$path"; chmod --reference="$new" "$path"; touch -r "$new" "$path"; }
              elif [ -e "$new" ]; then
                [ ! -e "$path" ] || rmdir "$path" 2>/dev/null || mv -T -- "$path" "$old"
                mv -T -- "$new" "$path"
              fi
              sync -f "$path" 2>/dev/null || sync
              mkdir -p "${marker%/*}"; true >"$marker"; sync "$marker" 2>/dev/null || sync
            fi
            rm -rf "$stage"
            [ ! -e "$old" ] || printf '%s\n' "$old"
            """;
}
