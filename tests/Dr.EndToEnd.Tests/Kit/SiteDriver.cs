using Dr.Testing.Servers;

namespace Dr.EndToEnd.Tests.Kit;

/// <summary>The CSI driver of a lab, and its records of volumes.</summary>
internal static class SiteDriver
{
    private static readonly string s_script = Path.Combine(
        AppContext.BaseDirectory.Replace("Dr.EndToEnd.Tests", "Dr.CsiDriver", StringComparison.Ordinal),
        "csi.sh"
    );

    /// <summary>Starts the CSI driver of the tests, which keeps its volumes in the folder <c>storage</c>.</summary>
    public static RunningProgram StartDriver(this KubeadmSite site) => RunningProgram.Start(CallOf(site));

    /// <summary>The same for a lab that may outlive the test. The driver logs to <c>driver.log</c>, and exits when the lab is gone.</summary>
    public static async Task StartDetachedDriverAsync(this KubeadmSite site)
    {
        // With its default pause, the driver takes a third of a core.
        const string Detach = """CSI_PAUSE=6 setsid "$@" >driver.log 2>&1 &""";
        var detached = CallOf(site) with { Prefix = ["sh", "-c", Detach, "sh"] };
        (await detached.RunAsync(TestContext.Current.CancellationToken)).AssertExitCode(0);
    }

    /// <summary>Makes the driver keep a record of each volume, as Longhorn does.</summary>
    public static async Task KeepRecordsAsync(this KubeadmSite site)
    {
        await site.ApplyAsync("records.yaml");
        await File.WriteAllTextAsync(site.File("records"), "", TestContext.Current.CancellationToken);
    }

    /// <summary>Waits until the driver has recorded the claim's volume.</summary>
    /// <returns>The name of that record.</returns>
    public static async Task<string> RecordOfAsync(this KubeadmSite site, string space, string claim)
    {
        var volume = await site.KubectlAsync("-n", space, "get", "pvc", claim, "-o", "jsonpath={.spec.volumeName}");
        await site.EventuallyAsync(
            "kubectl",
            "wait",
            $"volumes.longhorn.io/{volume}",
            $"--for=jsonpath={{.status.kubernetesStatus.pvcName}}={claim}"
        );
        return volume;
    }

    /// <summary>Deletes a record of the driver, and asserts that no claim or bound volume is deleted with it.</summary>
    public static async Task DeleteRecordAsync(this KubeadmSite site, string record)
    {
        await site.KubectlAsync("delete", $"volumes.longhorn.io/{record}", "--timeout=60s");
        Assert.DoesNotContain("Terminating", await site.KubectlAsync("get", "pvc,pv", "-A"), StringComparison.Ordinal);
    }

    private static ProgramCall CallOf(KubeadmSite site) =>
        new(s_script, site.Folder, [Lab.KubeadmScript, site.File("storage")])
        {
            Environment = new Dictionary<string, string> { ["DR_LAB"] = site.Environment["DR_LAB"] },
        };
}
