using Dr.Application.Configuration;
using Dr.Distributions.Capture;
using Dr.Errors;
using Dr.Infrastructure.S3;
using Dr.Pipelines.Age;
using Dr.Randomness;
using Dr.Recovery;
using Dr.Setup.Discovery;
using Dr.Sources.Etcd.Capture;
using Dr.Sources.Kubeadm.Capture;

namespace Dr.Sources.Kubeadm.Tests;

public sealed class ConfigurationTextTests
{
    [Theory]
    [InlineData("kubeadm")]
    [InlineData("rke2")]
    [InlineData("unknown")]
    public void The_written_file_is_read_back_with_the_sections_of_its_distribution(string distribution)
    {
        using var identity = Identity.New(new SystemRandomSource());
        var cluster = new DiscoveredCluster(distribution, "v1.34.3", ["10.0.0.1"])
        {
            KeyMaterial = distribution == "unknown" ? [] : ["/token"],
            NotDiscovered = ["two\nlines"],
        };
        cluster =
            distribution == "unknown"
                ? cluster
                : cluster with
                {
                    EtcdEndpoints = ["https://[fd00::1]:2379"],
                    EtcdCredentials = new("", "", ""),
                };
        var store = StoreChoice.Of(null, "s3://points/site/a/", "https://s3.example.org");
        var text = new ConfigurationText(
            ClusterName.Parse("prod"),
            cluster,
            new SshAccess("") { User = "o: p", Sudo = true },
            store,
            $"{identity.Recipient}",
            $"{identity.Recipient}"
        );

        var read = DrConfiguration.Parse($"{text}", "/nowhere/dr.yaml", _ => null);

        var options = read.Clusters[0];
        Assert.Equal(("0 * * * *", true), (options.Schedule.Volumes?.Text, options.Schedule.PacesVolumes));
        Assert.Equal(
            ("points", "site/a", true),
            (
                ((S3StoreOptions)read.Store.Settings).Bucket,
                read.Store.Prefix,
                ((S3StoreOptions)read.Store.Settings).PathStyle
            )
        );
        Assert.Equal(
            (distribution != "unknown", distribution == "kubeadm", distribution == "rke2"),
            (
                options.Source<EtcdOptions>() is not null,
                options.Source<KubeadmOptions>() is not null,
                options.Source<DistributionOptions>() is not null
            )
        );
        Assert.Equal(
            distribution == "unknown" ? null : "o: p",
            (
                options.Source<KubeadmOptions>()?.ControlPlanes[0] ?? options.Source<DistributionOptions>()?.Servers[0]
            )?.User
        );
        Assert.Empty(read.Identities);
    }

    [Theory]
    [InlineData(null, null, null)]
    [InlineData("/a", "s3://b", null)]
    [InlineData("/a", null, "https://s3.example.org")]
    [InlineData(null, "bucket", null)]
    [InlineData(null, "s3:///prefix", null)]
    public void Exactly_one_store_must_be_named(string? directory, string? s3, string? endpoint) =>
        Assert.Equal(ErrorCode.Usage, Assert.Throws<DrException>(() => StoreChoice.Of(directory, s3, endpoint)).Code);
}
