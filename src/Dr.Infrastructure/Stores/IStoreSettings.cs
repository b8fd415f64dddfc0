using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Retrying;
using Dr.Stores;

namespace Dr.Infrastructure.Stores;

/// <summary>One kind of store as dr.yaml configures it, and what is known about it without a request.</summary>
public interface IStoreSettings
{
    /// <summary>Reading it never waits for the network.</summary>
    bool IsLocal => false;

    /// <summary>Whether its data is known to be on another machine. Sends no request.</summary>
    bool IsOnAnotherMachine();

    bool LocksObjects => false;

    /// <summary>It was opened with <see cref="At"/>.</summary>
    bool IsReadOnly => false;

    /// <summary>The file with a private certificate authority; null if it needs none.</summary>
    string? Ca => null;

    /// <summary>Equal for two stores that are evidently the same; null if it is not configured correctly. Rescue kits record it.</summary>
    string? Locate(string prefix);

    /// <summary>Where people find it.</summary>
    string Describe(string prefix);

    /// <summary>Its section in dr.yaml, and the keys there that say where it is. A null value is the default.</summary>
    (string Section, IReadOnlyList<(string Key, string? Value)> Keys) ToKeys();

    /// <summary>Sends no request.</summary>
    IObjectStore Open(ProgramEnvironment environment, StoreLimits? limits);

    IStoreSettings WithRetry(Func<RetryOptions, RetryOptions> change) => this;

    /// <summary>The store as it was at that time; null if it keeps no versions.</summary>
    IStoreSettings? At(DateTimeOffset time) => null;

    /// <summary>Without what exists only on the machine that wrote a rescue kit.</summary>
    /// <param name="writeCa">Writes the kit's authority to a file, and returns its path.</param>
    IStoreSettings FromKit(Func<string, string?> variable, Func<string?> writeCa) => this;

    /// <summary>For a store that has moved here: the settings and the prefix, with what still applies of the old ones.</summary>
    (IStoreSettings Settings, string Prefix) MovedFrom(IStoreSettings old, string oldPrefix, string prefix);
}
