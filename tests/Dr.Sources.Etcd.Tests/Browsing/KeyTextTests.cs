using System.Text;
using Dr.Sources.Etcd.Browsing;

namespace Dr.Sources.Etcd.Tests.Browsing;

public sealed class KeyTextTests
{
    [Theory]
    [InlineData("2f612062", "/a b")]
    [InlineData("c3b6", "ö")]
    [InlineData("610a1b", @"a\x0a\x1b")]
    [InlineData("ffc3", @"\xff\xc3")]
    [InlineData("5c786666", @"\x5cxff")]
    public void Every_key_has_a_unique_printable_name(string hex, string name) =>
        Assert.Equal(name, KeyText.Of(Convert.FromHexString(hex)));

    [Theory]
    [InlineData("/registry/secrets/shop/db", "", true)]
    [InlineData("/kubernetes.io/secrets/shop/db", "", true)]
    [InlineData("/bootstrap/abc", "", true)]
    [InlineData("/app/tls", "-----BEGIN EC PRIVATE KEY-----", true)]
    [InlineData("/registry/configmaps/shop/secrets", "", false)]
    public void Secrets_and_key_material_are_recognized(string key, string value, bool isSecret) =>
        Assert.Equal(isSecret, KeyText.IsSecret(key, Encoding.UTF8.GetBytes(value)));
}
