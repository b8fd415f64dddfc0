using System.Globalization;
using Dr.Histories;

// Started by tests/Dr.Histories/run, which creates the namespaces.
if (args is not [var seed, var length, var logs] || Environment.CurrentDirectory != "/mnt")
{
    await Console.Error.WriteLineAsync(
        "error: this program needs namespaces of its own\nhint: run tests/Dr.Histories/run SEED"
    );
    return 2;
}

return History.Run(int.Parse(seed, CultureInfo.InvariantCulture), int.Parse(length, CultureInfo.InvariantCulture), logs)
    ? 0
    : 1;
