using Dr.Bench;

using var stop = new CancellationTokenSource();
Console.CancelKeyPress += (_, pressed) =>
{
    pressed.Cancel = true;
    stop.Cancel();
};
try
{
    var settings = BenchSettings.Parse([.. args.Skip(1)]);
    var page = args[0] switch
    {
        "etcd" => await EtcdBench.RunAsync(settings, TimeProvider.System, stop.Token),
        "browse" => await BrowseBench.RunAsync(settings, TimeProvider.System, stop.Token),
        "undo" => await new UndoBench(settings, TimeProvider.System).RunAsync(stop.Token),
        "continuous" => string.Concat(
            settings.Parts.Contains("replay")
                ? await new ContinuousBench(settings, TimeProvider.System).RunAsync(stop.Token)
                : "",
            settings.Parts.Contains("week")
                ? $"\n{await new WeekBench(settings, TimeProvider.System).RunAsync(stop.Token)}"
                : ""
        ),
        "cluster" => await ClusterBench.RunAsync(settings, TimeProvider.System, stop.Token),
        "objects" => await ObjectsBench.RunAsync(settings, TimeProvider.System, stop.Token),
        "service" => await ServiceBench.RunAsync(settings, TimeProvider.System, stop.Token),
        "list" => await ListBench.RunAsync(settings, TimeProvider.System, stop.Token),
        "mysql" => await MySqlBench.RunAsync(settings, TimeProvider.System, stop.Token),
        _ => throw new BenchException($"unknown benchmark {args[0]}"),
    };
    Console.WriteLine(page);
    return 0;
}
catch (Exception exception) when (exception is BenchException or OperationCanceledException)
{
    Console.Error.WriteLine($"error: {exception.Message}");
    return 1;
}
