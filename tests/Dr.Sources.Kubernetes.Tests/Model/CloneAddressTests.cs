using Dr.Infrastructure.Redaction;
using Dr.Modules.Restores;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class CloneAddressTests
{
    private static readonly ClonedNamespace s_clone = new("shop", "shop-2", ["db"]);

    [Theory]
    [InlineData("db-0.db.NS.svc.cluster.local:5432")]
    [InlineData("postgres://shop:shop@db.NS/shop")]
    [InlineData("db.NS,db.NS,db.NS")]
    [InlineData("${HOST:-db.NS} app%40db.NS%3A5432")]
    [InlineData("search NS.svc.cluster.local")]
    [InlineData("mysql -hdb.NS --namespace=NS")]
    [InlineData("/etc/db.shop db.shop.example.com www.shop db.workshop.svc mydb.shop shop")]
    public void Only_the_addresses_of_the_original_change(string text) =>
        Assert.Equal(
            text.Replace("NS", "shop-2", StringComparison.Ordinal),
            s_clone.Redirect(text.Replace("NS", "shop", StringComparison.Ordinal))
        );

    [Theory]
    [InlineData("db", true)]
    [InlineData("db-0.db", true)]
    [InlineData("db.shop-2", true)]
    [InlineData("postgres.db", false)]
    public void A_namespace_with_the_name_of_a_Service_is_outside_the_clone(string host, bool isInside) =>
        Assert.Equal(isInside, s_clone.Contains(host));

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
    [InlineData("host", "a.example.com", "a.example.com database")]
    [InlineData(
        "app.yml",
        "host: a.example.com\nport: 5432\nsmtp_host: b.example.com",
        "a.example.com database, b.example.com"
    )]
    [InlineData("URL", "postgres://u:p@pgprod01/a", "pgprod01 database")]
    [InlineData("wp-config.php", "define( 'DB_HOST', 'a.example.com' );", "a.example.com database")]
    [InlineData("INSTANCE", "shop-1:europe-west3:main", "shop-1:europe-west3:main database")]
    [InlineData("MAIL", "smtp://john.doe:12345;x=Pw@mail.example.com", "mail.example.com")]
    [InlineData("config.js", "db: {\nhost: process.env.HOST,\nserver: name }", "")]
    [InlineData("PASSWORD", "host=my.secret", "")]
    public void An_address_has_no_credentials(string key, string text, string expected) =>
        Assert.Equal(
            expected,
            string.Join(
                ", ",
                ServerAddress
                    .In(key, text, key == "host" ? "DB_HOST" : "")
                    .Select(address => $"{address}{(address.IsDatabase ? " database" : "")}")
            )
        );
}
