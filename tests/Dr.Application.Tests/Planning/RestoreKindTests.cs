using System.Text.Json;
using System.Text.Json.Nodes;
using Dr.Json;
using Dr.Recovery;

namespace Dr.Application.Tests.Planning;

public sealed class RestoreKindTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void A_stored_plan_keeps_its_kind_under_the_released_names(bool inPlace, bool rehearsal)
    {
        var (run, inventory) = (
            RunId.Parse("run-20261122T031000Z-7f3a9c"),
            new Inventory(ClusterName.Parse("production"), [])
        );
        var plan = RestorePlan.Begin(run, new(null), inventory, DateTimeOffset.UnixEpoch) with
        {
            Kind = RestoreKind.Of(inPlace, rehearsal),
        };

        var stored = JsonNode.Parse(DrJson.ToBytes(plan))!;

        Assert.Equal((inPlace, rehearsal), ((bool)stored["inPlace"]!, (bool)stored["isRehearsal"]!));
        Assert.Equal(plan.Kind, stored.Deserialize<RestorePlan>(DrJson.Options)!.Kind);
    }
}
