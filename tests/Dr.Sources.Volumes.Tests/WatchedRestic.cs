using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests;

/// <summary>Stock restic behind a script that logs each run, and that hangs or runs a script in a backup on request.</summary>
internal sealed class WatchedRestic : IDisposable
{
    private readonly TestFolder _folder = TestFolder.Create("restic");

    public WatchedRestic()
    {
        File.WriteAllText(
            _folder.File("restic"),
            $$"""
            #!/bin/sh
            echo "nice $(nice), $(ionice), oom $(cat /proc/self/oom_score_adj): $*" >>{{Folder}}/log
            for word; do
              case $word in --tag=*) while [ -e "{{Folder}}/hang-${word##*/}" ]; do sleep 0.2; done ;; esac
            done
            if [ -e {{Folder}}/before ]; then
              case "$*" in *' backup '*) mv {{Folder}}/before {{Folder}}/ran; . {{Folder}}/ran ;; esac
            fi
            RESTIC_PACK_SIZE=4 exec {{StockTools.Restic}} "$@"

            """
        );
        File.SetUnixFileMode(_folder.File("restic"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public string Folder => _folder.Path;

    public string[] RunsOf(string command) =>
        [
            .. File.ReadAllLines(_folder.File("log"))
                .Where(line => line.Contains($" {command} ", StringComparison.Ordinal)),
        ];

    public void Hang(string claim) => File.WriteAllText(_folder.File($"hang-{claim}"), "");

    /// <summary>The next backup runs a script first. It has restic's arguments, and is a child of dr-node.</summary>
    public void BeforeBackup(string script) => File.WriteAllText(_folder.File("before"), script);

    public void Release(string claim) => File.Delete(_folder.File($"hang-{claim}"));

    public void Dispose() => _folder.Dispose();
}
