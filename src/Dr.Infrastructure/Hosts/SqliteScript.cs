namespace Dr.Infrastructure.Hosts;

/// <summary>
/// Shell functions for a <see cref="HostCommand"/> that copies a SQLite database while it is written. <c>copy</c> copies <c>$file</c>,
/// a path without links, to <c>$target</c>, with its WAL or journal. It takes the locks of a reader, and needs no SQLite program.
/// </summary>
public static class SqliteScript
{
    public const int Absent = 2;
    public const int Locked = 3;
    public const int CannotLock = 4;

    // The locks belong to the shell's descriptors (F_OFD_SETLKW is 38), so they outlast the program that takes them, and end with the shell.
    // - The SHARED range of the database blocks commits in rollback mode. In WAL mode it only keeps the WAL from being deleted.
    // - Read locks 0 and 1 of the WAL index block checkpoints, and a restart of the WAL. Writers continue.
    // A restart that began before the lock shows in the WAL's header, and a connection that began after it in the database's ctime.
    public const string Functions = """
        lock() {
          if command -v perl >/dev/null; then
            timeout 5 perl -e '$l = pack("ssx4qqix4", 0, 0, @ARGV, 0); fcntl(STDIN, 38, $l) or exit 1' "$@"
          elif python=$(command -v python3 || command -v /usr/libexec/platform-python); then
            timeout 5 "$python" -I -c 'import fcntl, struct, sys; fcntl.fcntl(0, 38, struct.pack("hhqqi4x", 0, 0, *map(int, sys.argv[1:]), 0))' "$@"
          else exit 4; fi 2>/dev/null
        }
        genuine() { [ -f "/dev/fd/$1" ] && [ "$(readlink "/dev/fd/$1")" = "$2" ]; }
        beside() { [ ! -f "$file$1" ] || { command exec 8<"$file$1" && genuine 8 "$file$1" && cp -p /dev/fd/8 "$target$1"; }; }
        attempt() (
          rm -f "$target" "$target-wal" "$target-journal"
          [ -f "$file" ] || exit 2
          command exec 6<"$file" && genuine 6 "$file" || exit 1
          lock 1073741826 510 <&6 || exit 3
          if [ -f "$file-shm" ]; then command exec 7<"$file-shm" || exit 1; lock 123 2 <&7 || exit 3; fi
          before=$(stat -L -c '%z %s' /dev/fd/6)
          cp -p /dev/fd/6 "$target" && beside -journal && beside -wal || exit 1
          [ ! -f "$target-wal" ] || [ ! -s "$target-wal" ] || cmp -s -n 32 "$target-wal" /dev/fd/8 || exit 5
          [ "$(stat -L -c '%z %s' /dev/fd/6)" = "$before" ] && [ "$file" -ef /dev/fd/6 ] || exit 5
        )
        copy() {
          for try in 1 2 3 4 5; do attempt </dev/null; code=$?; [ $code = 5 ] || [ $code = 1 ] || break; done
          return $code
        }
        """;
}
