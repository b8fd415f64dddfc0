using System.CommandLine;
using Dr.Infrastructure.CommandLine;

namespace Dr.Application.Configuration;

/// <summary>The option <c>--store</c>. A command that has it reads a configuration in which that store is the store.</summary>
public sealed class StoreOption : Option<string>
{
    public StoreOption(ProgramEnvironment environment)
        : base("--store")
    {
        Description = "use this entry of `copies` in dr.yaml instead of the primary store";
        HelpName = "NAME";
        this.CompleteFromConfiguration(environment, ConfiguredWords.Stores);
    }
}
