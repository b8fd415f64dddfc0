using Dr.Sources.Kubernetes.Model;

namespace Dr.Sources.Kubernetes.Tests.Model;

public sealed class NodeAddressesTests
{
    private readonly NodeAddresses _nodes = new();

    [Fact]
    public void A_thousand_nodes_give_a_small_sample_that_covers_each_network()
    {
        foreach (var number in Enumerable.Range(0, 1000))
        {
            Note($"10.0.{number % 4}.{number / 4}");
        }

        var kept = _nodes.Sample();

        Assert.InRange(kept.Count, 4, 16);
        Assert.Equal(4, kept.Select(address => address.Split('.')[2]).Distinct().Count());
    }

    [Fact]
    public void A_few_nodes_are_each_kept_once_and_a_restarted_list_discards_earlier_ones()
    {
        Assert.Empty(_nodes.Sample());
        Note("10.0.0.9");
        _nodes.Clear();
        Note("10.0.0.2");
        Note("10.0.0.1");
        Note("10.0.0.2");
        _nodes.Note(Sample.Object(Sample.Pods, "waiting"));

        Assert.Equal(["10.0.0.1", "10.0.0.2"], _nodes.Sample());
    }

    private void Note(string address) =>
        _nodes.Note(Sample.Object(Sample.Pods, "web", $$""" "status": {"hostIP": "{{address}}"} """));
}
