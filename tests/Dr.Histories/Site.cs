namespace Dr.Histories;

/// <summary>What a history knows about its site: the record of the data, the stores, and the faults that have not ended.</summary>
internal sealed class Site(Shell shell, Chat chat)
{
    public static string[] PodServers => ["etcd", "api", "node1", "node2"];

    public Shell Shell => shell;

    public Chat Chat => chat;

    /// <summary>Replaced for each operation, so that one that depends on timing does not change the later ones.</summary>
    public Random Random { get; set; } = new(0);

    public Item Keys { get; } = new("/app/", "etcd", "read_keys 127.0.0.1", "etcd");

    public Item[] Namespaces { get; } = [Namespace("shop"), Namespace("other")];

    /// <summary>The last one is not protected.</summary>
    public Item[] Tables { get; } = [Table("cattle", "host"), Table("cattle", "event"), Table("other", "note")];

    /// <summary>The first two are directories of node1 and node2. The last one is mounted for a pod that moves between them.</summary>
    public Item[] Volumes { get; } = [Volume("data"), Volume("logs"), Volume("media")];

    /// <summary>The only volume of its namespace; see slow.sh.</summary>
    public Item SlowVolume => Volumes[1];

    public IEnumerable<Item> Items => [Keys, .. Namespaces, .. Tables, .. Volumes];

    public Store Primary { get; } = new("primary");

    public Store Offsite { get; } = new("offsite");

    public Store[] Stores => [Primary, Offsite];

    /// <summary>What is affected, such as a server, a store or a file, and how that fault ends.</summary>
    public OrderedDictionary<string, Action> Faults { get; } = [];

    /// <summary>Times that are not near any change.</summary>
    public List<DateTimeOffset> Moments { get; } = [];

    public bool IsServiceRunning { get; set; }

    /// <summary>False in a history that must raise no alert.</summary>
    public bool AllowsFaults { get; init; }

    /// <summary>The source that most operations concern.</summary>
    public required string Focus { get; init; }

    /// <summary>When to kill the next command of Dr.</summary>
    public TimeSpan? KillAfter { get; set; }

    public string NamespaceOf(Item volume) => volume == SlowVolume ? "other" : "shop";

    public T Pick<T>(params IReadOnlyList<T> choices) => choices[Random.Next(choices.Count)];

    public bool OneIn(int count) => Random.Next(count) == 0;

    public Store PickStore() => OneIn(3) ? Offsite : Primary;

    public bool IsUp(params IEnumerable<string> servers) => !servers.Any(Faults.ContainsKey);

    /// <summary>Runs a command of Dr. A crash is never a valid outcome.</summary>
    public CommandResult Dr(string command)
    {
        var killAfter = KillAfter;
        KillAfter = null;
        var result = shell.Try(command, killAfter);
        HistoryException.Require(
            5,
            result.WasKilled
                || (result.ExitCode <= 12 && !result.Error.Contains("   at Dr.", StringComparison.Ordinal)),
            $"a crash: {result}"
        );
        return result;
    }

    /// <summary>Changes items with a stock tool, and records them.</summary>
    /// <returns>False if a server that they need is down.</returns>
    public bool Change(string command, IReadOnlyList<Item> items, bool isAtomic = true)
    {
        if (!IsUp(items.SelectMany(item => item.Servers)))
        {
            return false;
        }

        Record(items, shell.Try(command).Require().Period, isAtomic);
        return true;
    }

    public static void Record(IEnumerable<Item> items, Period period, bool isAtomic)
    {
        foreach (var item in items)
        {
            item.Record(period, isAtomic);
        }
    }

    /// <summary>Invariant 2. An item whose server is down is checked when it is up again.</summary>
    public void CheckUnchanged()
    {
        foreach (var item in Items.Where(item => IsUp(item.Servers)))
        {
            HistoryException.Require(2, item.IsUnchanged(), $"{item.Source} {item.Name} has changed");
        }
    }

    private static Item Namespace(string name) => new(name, "objects", $"read_objects {name}", "etcd", "api");

    private static Item Table(string schema, string name) =>
        new($"{schema}.{name}", "mysql", $"read_table {schema} {name}", "mariadb");

    private static Item Volume(string name) => new(name, "volumes", $"read_files {name}");
}
