using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using Dr.Sources.Kubernetes.Leaks;

namespace Dr.Sources.Kubernetes.Tests.Model;

/// <summary>Values of common add-ons that only look secret.</summary>
public sealed class FalseAlarmTests
{
    [Theory]
    [InlineData("redis.conf", "port 6379\nrequirepass replace-default-auth\n", 0)]
    [InlineData("password", "__DB_PASSWORD__", 0)]
    [InlineData("password", "{cipher}682bc583f4641835fa2db009355293665d2647dade3375c0", 0)]
    [InlineData("password", "replace-x7Kq9Zp2", 1)]
    public void Placeholders_and_ciphertext_are_not_leaks(string key, string value, int leaks) =>
        Assert.Equal(leaks, Scan(key, value));

    [Theory]
    [InlineData(2, 0)]
    [InlineData(7, 1)]
    public void A_sealed_secret_is_recognized_by_its_length_prefix(byte first, int leaks)
    {
        var bytes = new byte[546];
        new Random(1).NextBytes(bytes);
        (bytes[0], bytes[1]) = (first, 0);

        Assert.Equal(leaks, Scan("password", Convert.ToBase64String(bytes)));
    }

    [Theory]
    [InlineData("shop/Chart.yaml", 0)]
    [InlineData("shop/settings.yaml", 1)]
    public void A_packaged_chart_is_not_searched_and_another_archive_is(string file, int leaks)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        using (var tar = new TarWriter(gzip))
        {
            var content = new MemoryStream(Encoding.UTF8.GetBytes("name: shop\npassword: x7Kq9Zp2\n"));
            tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, file) { DataStream = content });
        }

        Assert.Equal(leaks, Scan("chartContent", Convert.ToBase64String(packed.ToArray())));
    }

    private static int Scan(string key, string value) =>
        LeakScanner
            .Scan(
                Sample.Name(Sample.ConfigMaps, "settings"),
                new JsonObject { ["data"] = new JsonObject { [key] = value } },
                LeakPolicy.Redact
            )
            .Count;
}
