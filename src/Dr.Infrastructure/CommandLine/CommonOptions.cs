using System.CommandLine;

namespace Dr.Infrastructure.CommandLine;

/// <summary>The options that every command has.</summary>
public static class CommonOptions
{
    public const string Config = "--config";
    public const string Json = "--json";
    public const string Quiet = "--quiet";
    public const string Verbose = "--verbose";

    public static IEnumerable<Option> Create() =>
        [
            new Option<string>(Config)
            {
                Description = "the configuration file; default: $DR_CONFIG, ./dr.yaml, /etc/dr/dr.yaml",
                HelpName = "FILE",
                Recursive = true,
            },
            new Option<bool>(Json) { Description = "print the result as one JSON document", Recursive = true },
            new Option<bool>(Quiet, "-q") { Description = "no progress on stderr", Recursive = true },
            new Option<bool>(Verbose, "-v")
            {
                Description = "print every step and detail; also with DR_VERBOSE=1",
                Recursive = true,
            },
        ];
}
