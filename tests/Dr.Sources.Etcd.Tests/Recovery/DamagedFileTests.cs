using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Testing.Servers;

namespace Dr.Sources.Etcd.Tests.Recovery;

/// <summary>A damaged snapshot file is detected before a host is changed.</summary>
[Collection(RestoreCollection.Name)]
public sealed class DamagedFileTests(EtcdSourceFixture source)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(4096 * 7)]
    [InlineData(-1)]
    [InlineData(-32)]
    public async Task A_flipped_bit_in_a_given_file_is_damage_before_anything_is_touched(int at)
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var bytes = await File.ReadAllBytesAsync(source.File35, Cancellation);
        bytes[at < 0 ? bytes.Length + at : at] ^= 1;
        await File.WriteAllBytesAsync(fixture.File("flipped.db"), bytes, Cancellation);

        await Assert.ThrowsAsync<IntegrityException>(() =>
            fixture.PlanAsync(new RestoreSource.FromFile(fixture.File("flipped.db")), Cancellation)
        );
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4096)]
    [InlineData(4096 + 32)]
    public async Task A_truncated_file_is_damage_before_anything_is_touched(int missing)
    {
        await using var fixture = new RestoreFixture(EtcdVersion.V35);
        var bytes = await File.ReadAllBytesAsync(source.File35, Cancellation);
        await File.WriteAllBytesAsync(fixture.File("cut.db"), bytes[..^missing], Cancellation);

        await Assert.ThrowsAsync<IntegrityException>(() =>
            fixture.PlanAsync(new RestoreSource.FromFile(fixture.File("cut.db")), Cancellation)
        );
    }
}
