using Dr.Infrastructure.Yaml;
using Dr.Sources.Volumes.Format;

namespace Dr.Sources.Volumes.Capture;

/// <summary>An entry of <c>volumes.excludePaths</c>.</summary>
/// <param name="Patterns">See <see cref="PathPattern"/>.</param>
internal sealed record PathExclusion(VolumeSelector Selector, IReadOnlyList<string> Patterns)
{
    public static PathExclusion Bind(YamlSection section)
    {
        var exclusion = new PathExclusion(VolumeSelector.Bind(section), section.Values("paths", PathPattern.Parse));
        if (!section.Has("paths"))
        {
            section.Problem($"'{section.Name}' must hold 'paths', a list such as [/cache, '*.tmp']");
        }

        return exclusion;
    }
}
