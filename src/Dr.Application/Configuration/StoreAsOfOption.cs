using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;

namespace Dr.Application.Configuration;

/// <summary>The option <c>--store-as-of</c>.</summary>
public sealed class StoreAsOfOption : Option<string>
{
    public StoreAsOfOption()
        : base("--store-as-of")
    {
        Description = "read a versioned bucket as it was at this time, before objects were deleted or overwritten";
        HelpName = "TIME";
    }

    /// <summary>Null until the option has been applied, and if it is not given.</summary>
    public DateTimeOffset? Time { get; private set; }

    /// <summary>For a command that would write to the store that it reads.</summary>
    /// <exception cref="DrException">The option is given (<see cref="ErrorCode.Usage"/>).</exception>
    public static void Refuse(DrConfiguration configuration, string what)
    {
        if (configuration.Store.Settings.IsReadOnly)
        {
            throw new DrException(
                ErrorCode.Usage,
                $"{what} writes to the store, which --store-as-of opens read-only",
                "first copy the points to a new store: see runbooks/store-lost.md"
            );
        }
    }

    /// <summary>The configuration with its store as it was at the given time, if the option is given.</summary>
    /// <exception cref="DrException">The time is invalid, or the store is not a bucket (<see cref="ErrorCode.Usage"/>).</exception>
    public DrConfiguration Apply(DrConfiguration configuration, Invocation invocation)
    {
        if (invocation.Value(this) is not { } text)
        {
            return configuration;
        }

        var time = Time ??= invocation.ReadTime(text, Name);
        var earlier =
            configuration.Store.Settings.At(time)
            ?? throw new DrException(
                ErrorCode.Usage,
                $"{Name} needs a versioned bucket, but the store '{configuration.StoreName}' is a directory",
                "select a bucket with --store, or configure a snapshot of the file system as the store"
            );
        return configuration with { Store = configuration.Store with { Settings = earlier } };
    }
}
