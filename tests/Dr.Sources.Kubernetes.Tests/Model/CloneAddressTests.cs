using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Clones;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class CloneAddressTests
{
    private static readonly ClonedNamespace s_clone = new("shop", "shop-2", ["db"]);

    [Theory]
    [InlineData("db-0.db.NS.svc.cluster.local:5432")]
    [InlineData("postgres://shop:shop@db.NS/shop")]
    [InlineData("db.NS,db.NS,db.NS")]
    [InlineData("search NS.svc.cluster.local")]
    [InlineData("mysql -hdb.NS --namespace=NS")]
    [InlineData("/etc/db.shop db.shop.example.com www.shop db.workshop.svc mydb.shop shop")]
    public void Only_the_addresses_of_the_original_change(string text) =>
        Assert.Equal(
            text.Replace("NS", "shop-2", StringComparison.Ordinal),
            s_clone.Redirect(text.Replace("NS", "shop", StringComparison.Ordinal))
        );

    [Theory]
    [InlineData("URL", "postgres://a.b:p@s.s/x@db.example.com:6000/x", "db.example.com:6000 database")]
    [InlineData("URL", "jdbc:mysql://db.example.com/x?password=p@ss.word", "db.example.com database")]
    [InlineData("DSN", "app:pa.ss@tcp(10.1.2.3:4000)/x", "10.1.2.3:4000 database")]
    [InlineData("DB_HOST", "rds.example.com", "rds.example.com database")]
    [InlineData(
        "app.ini",
        "; see https://docs.example.com\nSMTP_ADDR = mail.example.com\nHTTP_ADDR = 0.0.0.0\n",
        "mail.example.com"
    )]
    [InlineData("app.ini", "[database]\nHOST = a.example.com:5432\n", "a.example.com:5432 database")]
    [InlineData("HOOK", "https://chat.example.com/T0/token", "chat.example.com")]
    [InlineData("PASSWORD", "host=my.secret", "")]
    public void An_address_has_no_credentials(string key, string text, string expected) =>
        Assert.Equal(
            expected,
            string.Join(
                ", ",
                Address.In(key, text).Select(address => $"{address}{(address.IsDatabase ? " database" : "")}")
            )
        );
}
