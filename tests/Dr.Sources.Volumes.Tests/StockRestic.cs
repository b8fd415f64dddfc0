namespace Dr.Sources.Volumes.Tests;

/// <summary>Reads a lab's repository without Dr.</summary>
internal static class StockRestic
{
    /// <summary>Restores one volume of a point with the commands of docs/reference/volumes.md.</summary>
    /// <param name="store">The folder that has the objects of the store.</param>
    /// <returns>The folder with its files.</returns>
    public static Task<string> RestoreAsync(VolumeFixture lab, string point, string store = "store", int volume = 0) =>
        RunAsync(
            lab,
            point,
            $"""stock restore "$(field snapshot)" --target stock-{point} --verify >&2; echo "stock-{point}$(field snapshotPath)" """,
            store,
            volume
        );

    /// <summary>Runs a script in which <c>stock</c> is restic, and <c>field</c> prints a field of one of the point's snapshots.</summary>
    public static Task<string> RunAsync(
        VolumeFixture lab,
        string point,
        string script,
        string store = "store",
        int volume = 0
    ) =>
        lab.ShellAsync(
            $$"""
            point={{store}}/dr/production/points/{{point}}
            field() { jq -r ".sources.volumes.snapshots[{{volume}}].$1" $point/manifest.json; }
            stock() {
              restic --repo "{{store}}/dr/production/$(field repository)" --no-lock --no-cache \
                --password-file <(age -d -i identity.age $point/volumes/password.zst.age | zstd -d) "$@"
            }
            {{script}}
            """
        );
}
