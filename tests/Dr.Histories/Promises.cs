using System.Text.Json.Nodes;

namespace Dr.Histories;

/// <summary>Invariant 7: a restore delivers the moment that <c>status</c> has promised.</summary>
internal static class Promises
{
    public static Operation Operation { get; } =
        new("restore what status promises", 6, site => Check(site, site.PickStore(), site.Pick("etcd", "mysql")));

    public static bool Check(Site site, Store store, string source)
    {
        var restore = source == "etcd" ? Restores.EtcdBeside(site) : Restores.DatabaseBeside(site);
        if (!site.IsUp(restore.Servers) || store.Damaged.Any(HasUnreadDamage))
        {
            return false;
        }

        var status = site.Dr($"dr-restore status --store {store.Name} --json").Json?["clusters"]?[0];
        var promise = status?["sources"]?.AsArray().FirstOrDefault(row => $"{row!["source"]}" == source);
        if ((DateTimeOffset?)promise?["moment"] is not { } moment)
        {
            return true;
        }

        // Without a warning, the plain command must do it. Otherwise the user names the point and the moment.
        var (point, at) =
            $"{status!["state"]}" == "protected" ? ("latest", "now")
            : !IsCutOff(status, source) ? ($"{promise!["point"]}", "now")
            : (
                $"{promise!["point"]}",
                (bool)promise["fromChanges"]! ? $"{moment.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}" : null
            );
        var result = restore.Run(store, point, at);
        var reached = (result.IsCompleted ? result.Json!["rows"]!.AsArray() : [])
            .Where(row => $"{row!["part"]}" == source && $"{row["state"]}" != "notRestored")
            .Min(row => (DateTimeOffset?)row!["moment"]);
        HistoryException.Require(
            7,
            result.ExitCode == 11 || reached >= moment.AddMilliseconds(-1),
            $"status promised {source} as of {moment:O}, but the restore reached {reached:O}: {result}"
        );
        return true;
    }

    // status reads the listing and the signed documents, and not the encrypted data.
    private static bool HasUnreadDamage(string file) =>
        File.Exists(file) && Path.GetExtension(file) is ".age" or ".seg";

    private static bool IsCutOff(JsonNode status, string source) =>
        status["findings"]!
            .AsArray()
            .Any(finding => $"{finding!["code"]} {finding["subject"]}" == $"continuous.damaged {source}");
}
