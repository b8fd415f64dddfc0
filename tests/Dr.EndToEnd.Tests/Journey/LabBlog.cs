using Dr.EndToEnd.Tests.Kit;

namespace Dr.EndToEnd.Tests.Journey;

/// <summary>The MariaDB of <c>deploy/lab/kubeadm/blog.yaml</c>, with a record of the rows that it has acknowledged.</summary>
internal sealed class LabBlog(KubeadmSite site)
{
    private const string Client = """MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb -u root -NB blog -e "$0" """;

    private readonly List<string> _titles = [];

    /// <summary>The CSI driver must run.</summary>
    public async Task InstallAsync()
    {
        await site.LabAsync("load-image", "mariadb", "1");
        await site.ApplyAsync("blog.yaml");
    }

    public async Task AddAsync(string title)
    {
        await site.EventuallyAsync(Query("SELECT 1"));
        await site.LabAsync(Query($"INSERT INTO post (title) VALUES ('{title}')"));
        _titles.Add(title);
    }

    /// <summary>Gives it an empty claim and another password.</summary>
    public async Task InstallAgainAsync()
    {
        await site.KubectlAsync("-n", "blog", "scale", "statefulset/mariadb", "--replicas=0");
        await site.KubectlAsync("-n", "blog", "delete", "pvc/data-mariadb-0");
        await site.KubectlAsync(
            "-n",
            "blog",
            "patch",
            "secret/root",
            "-p",
            """{"stringData":{"MARIADB_ROOT_PASSWORD":"generated-again"}}"""
        );
        await site.KubectlAsync("-n", "blog", "scale", "statefulset/mariadb", "--replicas=1");
        Assert.Equal("0", await site.EventuallyAsync(Query("SELECT count(*) FROM post")));
    }

    public async Task AssertWholeAsync()
    {
        var titles = await site.EventuallyAsync(Query("SELECT title FROM post ORDER BY id"));
        Assert.Equal(_titles, titles.Split('\n'));
        Assert.EndsWith(
            "status\tOK",
            await site.LabAsync(Query("CHECK TABLE post EXTENDED")),
            StringComparison.Ordinal
        );
    }

    private static string[] Query(string sql) =>
        ["kubectl", "-n", "blog", "exec", "mariadb-0", "-c", "server", "--", "sh", "-c", Client, sql];
}
