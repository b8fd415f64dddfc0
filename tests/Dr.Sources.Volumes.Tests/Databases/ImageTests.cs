using Dr.Infrastructure.Confinement;
using Dr.Infrastructure.Hosts;
using Dr.Sources.Volumes.Databases;
using Dr.Sources.Volumes.Engines.MySql;
using Dr.Sources.Volumes.Engines.PostgreSql;
using Dr.Sources.Volumes.Engines.Sqlite;
using Dr.Sources.Volumes.Images;
using Dr.Sources.Volumes.Proving;
using Dr.Testing.Servers;

namespace Dr.Sources.Volumes.Tests.Databases;

/// <summary>The programs and the settings of a check, without a server.</summary>
public sealed class ImageTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("dr-image-").FullName;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/etc/passwd", "etc/passwd")]
    [InlineData("../../../../../../etc/passwd", "etc/passwd")]
    [InlineData("/etc/group", null)]
    [InlineData("link", null)]
    public async Task A_link_in_an_image_never_leads_out_of_it(string target, string? found)
    {
        await ShellAsync($"mkdir etc usr; touch etc/passwd; ln -s {target} usr/link; ln -s / usr/root");
        var image = new ImageRoot(_folder);

        image.MakeLinksRelative();

        Assert.Equal(found is null ? null : $"{_folder}/{found}", image.Resolve("/usr/root/usr/link"));
    }

    [Fact]
    public async Task A_program_for_musl_runs_with_the_loader_and_the_libraries_of_its_image()
    {
        await ShellAsync(
            """
            mkdir -p work image/root; cd image/root; mkdir -p lib opt/x/lib usr/bin; cp /lib/ld-musl-x86_64.so.1 lib/ld-own.so
            echo 'int answer() { return 42; }' | musl-gcc -xc - -shared -o opt/x/lib/real; ln -s /opt/x/lib/real opt/x/lib/libx.so; cp opt/x/lib/real ../../libx.so
            echo 'int answer(); int main() { return answer(); }' | musl-gcc -xc - -L../.. -lx -Wl,--dynamic-linker=/lib/ld-own.so -o usr/bin/server
            """
        );
        var wrappers = new ImageWrappers(new ImageRoot($"{_folder}/image/root"), "/usr/bin/server", $"{_folder}/image");

        wrappers.Write([]);
        await wrappers.MakeExecutableAsync(new LocalHost("here", TimeProvider.System), Cancellation);

        await ShellAsync("chmod -R a+rX image work");
        var folder = new ConfinedFolder($"{_folder}/work", ConfinedPrograms.In(wrappers.Bin), TimeProvider.System);
        Assert.Equal(new HostResult(42, "", ""), await folder.RunAsync("exec server", [], Cancellation));
    }

    [Fact]
    public async Task The_C_library_sorts_with_an_unpacked_locale_archive()
    {
        await ShellAsync("mkdir -p usr/lib/locale; localedef --prefix=. -i da_DK -f UTF-8 xx_DK.UTF-8");

        LocaleArchive.Unpack($"{_folder}/usr/lib/locale/locale-archive", $"{_folder}/locales");

        Assert.Equal(
            "b Z aa",
            await ShellAsync(@"printf '%s\n' aa b Z | env LOCPATH=$PWD/locales LC_ALL=xx_DK.UTF-8 sort | xargs")
        );
    }

    [Fact]
    public void Programs_for_another_CPU_are_not_used()
    {
        Assert.Null(CheckPrograms.WhyNotOwn("X64"));
        Assert.NotNull(CheckPrograms.WhyNotOwn("Arm64"));
    }

    [Theory]
    [InlineData("chmod /x/su: operation not permitted", 1, true)]
    [InlineData("chmod /x/su: operation not permitted", 2, false)]
    [InlineData("write /x/su: no space left on device", 1, false)]
    public void Only_a_refused_mode_is_not_a_failed_restore(string error, int count, bool isRestored) =>
        Assert.Equal(
            isRestored,
            RestoredFiles.LacksOnlyPrivileges(
                new(1, "", $"ignoring error for /su: {error}\nFatal: There were {count} errors\n")
            )
        );

    [Fact]
    public async Task The_settings_of_PostgreSQL_come_from_its_server_and_from_files_in_its_directory()
    {
        await ShellAsync(
            """
            mkdir -p data/more; echo 'lc_time = outside' >other.conf; cd data
            printf '%s\r\n' "TimeZone 'Asia/Tokyo' # a comment" '#timezone = UTC' 'datestyle=iso' "include '../other.conf'" "include_dir = 'more'" >postgresql.conf
            printf '%s\n' "shared_preload_libraries = '\"\$libdir/a\", b,;c'" "include '../postgresql.conf'" >more/1.conf
            """
        );

        var settings = new PostgreSqlSettings(
            $"{_folder}/data",
            PostgreSqlSettings.Parse(["DateStyle=German", "archive_command=x"])
        );

        Assert.Equal(["a", "b"], settings.Libraries);
        Assert.Equal(["timezone", "datestyle", "shared_preload_libraries"], settings.OfServer.Keys);
        Assert.Equal(["Asia/Tokyo", "German"], settings.OfServer.Values.Take(2));
    }

    [Fact]
    public void No_setting_of_MySQL_that_reaches_outside_is_recorded()
    {
        string[] probe =
        [
            "innodb_page_size 8192",
            "innodb_data_file_path /x/ibdata1:1G",
            "tmpdir x",
            "library ha_spider.so",
            "library provider_lz4.so",
        ];

        var recorded = MySqlSettings.Of(probe.Select(line => line.Split(' ')).ToLookup(row => row[0], row => row[1]));

        Assert.Equal(["--innodb_page_size=8192", "--plugin_load=provider_lz4.so"], MySqlSettings.Options(recorded));
    }

    [Theory]
    [InlineData("x COLLATE uint", "no such collation")]
    [InlineData("sha3(x)", "function")]
    public async Task The_pages_of_SQLite_are_checked_without_what_its_application_defines(string index, string missing)
    {
        await ShellAsync(
            $"""
            sqlite3 sound "CREATE TABLE t AS SELECT 'a' || value AS x FROM generate_series(1, 5000)" 'CREATE INDEX i ON t ({index})'
            cp sound damaged; dd if=/dev/zero of=damaged bs=4096 seek=4 count=1 conv=notrunc
            """
        );
        using var output = new StringWriter();

        SqliteCheckProgram.Intercept([SqliteCheckProgram.Command, $"{_folder}/sound", $"{_folder}/damaged"], output);

        var lines = $"{output}".Split('\n');
        Assert.Contains(missing, lines[1], StringComparison.Ordinal);
        Assert.Contains("page 5", lines[2], StringComparison.OrdinalIgnoreCase);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private async Task<string> ShellAsync(string script) =>
        (await StockTools.RunAsync("sh", ["-ec", script], folder: _folder, cancellationToken: Cancellation))
            .Succeeded()
            .Output.Trim();
}
