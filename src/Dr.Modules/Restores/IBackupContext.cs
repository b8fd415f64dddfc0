namespace Dr.Modules.Restores;

/// <summary>A <see cref="Sources.SourceContext"/>, which a restore only passes from its program to a source.</summary>
public interface IBackupContext
{
    ClusterName Cluster { get; }
}
