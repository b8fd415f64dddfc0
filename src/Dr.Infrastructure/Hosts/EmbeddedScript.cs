namespace Dr.Infrastructure.Hosts;

/// <summary>Reads the <c>.sh</c> files of the source tree, which the build embeds in their project's assembly.</summary>
public static class EmbeddedScript
{
    /// <param name="owner">A type in the folder of the script.</param>
    /// <param name="name">The name of the file, such as <c>stage-volume.sh</c>.</param>
    public static string Read(Type owner, string name)
    {
        using var stream =
            owner.Assembly.GetManifestResourceStream(owner, name)
            ?? throw new InvalidOperationException($"the folder of {owner.FullName} has no script {name}");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
