namespace Dr.Findings;

/// <summary>Which page of the runbooks helps with a finding.</summary>
public static class RunbookPage
{
    /// <summary>The decision tree, for codes that have no page of their own.</summary>
    public const string Tree = "README.md";

    // The longest matching prefix wins.
    private static readonly (string Prefix, string Page)[] s_pages =
    [
        ("alerts.", "alerts.md#alerts-do-not-arrive"),
        ("api.", "whole-cluster-lost.md"),
        ("certificate.", "alerts.md#keys-and-certificates"),
        ("clock.", "alerts.md#work-failed"),
        ("continuous.", "alerts.md#continuous-protection"),
        ("copy.", "alerts.md#copies"),
        ("docker.", "whole-cluster-lost.md"),
        ("drill.", "drill.md"),
        ("etcd.", "alerts.md#etcd"),
        ("etcd.member-down", "one-member-lost.md"),
        ("etcd.no-quorum", "etcd-quorum-lost.md"),
        ("host.", "whole-cluster-lost.md"),
        ("keys.", "alerts.md#keys-and-certificates"),
        ("kubeadm.control-plane-skipped", "alerts.md#kubeadm"),
        ("kubeadm.incomplete", "alerts.md#kubeadm"),
        ("kubeadm.manual-step", "alerts.md#kubeadm"),
        ("kubeadm.node-unread", "alerts.md#kubeadm"),
        ("kubeadm.", "kubeadm-cluster-lost.md"),
        ("load-balancer.", "rancher-server-lost.md"),
        ("mysql.", "alerts.md#the-rancher-database"),
        ("network.", "whole-cluster-lost.md"),
        ("objects.", "alerts.md#cluster-objects"),
        ("point.", "alerts.md#a-point-did-not-pass"),
        ("point.archived", "alerts.md#the-store"),
        ("point.not-locked", "alerts.md#the-store"),
        ("point.shrunk", "alerts.md#a-point-is-much-smaller"),
        ("proof.", "alerts.md#a-point-did-not-pass"),
        ("protection.", "alerts.md#an-objective-is-missed"),
        ("protection.suspect", "alerts.md#a-point-did-not-pass"),
        ("prune.", "alerts.md#work-failed"),
        ("rehearsal.", "drill.md"),
        ("run.", "whole-cluster-lost.md"),
        ("schedule.", "alerts.md#work-failed"),
        ("services.", "whole-cluster-lost.md"),
        ("signing.", "alerts.md#keys-and-certificates"),
        ("store.", "alerts.md#the-store"),
        ("volumes.", "alerts.md#volumes"),
        ("work.", "alerts.md#work-failed"),
    ];

    /// <param name="code">Of a finding or an alert, for example <c>etcd.no-quorum</c>.</param>
    /// <returns>A file below <c>runbooks/</c>, with a section where the page has several.</returns>
    public static string Of(string code) =>
        s_pages
            .Where(entry => code.StartsWith(entry.Prefix, StringComparison.Ordinal))
            .OrderByDescending(entry => entry.Prefix.Length)
            .FirstOrDefault()
            .Page
        ?? Tree;
}
