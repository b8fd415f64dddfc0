using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Dr.Json;
using Dr.Service.Logging;
using Dr.Service.Work;
using Microsoft.Extensions.Logging;

namespace Dr.Architecture.Tests;

/// <summary>Names that are stored or published do not come from identifiers.</summary>
public sealed class StoredNameTests
{
    /// <summary><see cref="ReleasedInterfaceTests"/> takes the JSON name of a section from its property.</summary>
    [Fact]
    public void A_section_is_written_and_read_under_the_name_of_its_property()
    {
        var setters = (
            from type in Solution.Assemblies.SelectMany(assembly => assembly.GetExportedTypes())
            from method in type.GetMethods(BindingFlags.Public | BindingFlags.Static)
            where
                method.Name.StartsWith("set_", StringComparison.Ordinal)
                && method.GetParameters() is [var owner, _]
                && owner.ParameterType.IsAssignableTo(typeof(Sectioned))
            select method
        ).ToList();

        Assert.True(setters.Count > 20, "the sections were not found");
        Assert.All(setters, AssertName);
    }

    [Fact]
    public void Every_log_event_has_an_explicit_name() =>
        Assert.DoesNotContain(
            typeof(Log).GetMethods(BindingFlags.Public | BindingFlags.Static),
            method => method.GetCustomAttribute<LoggerMessageAttribute>() is { EventName: null }
        );

    [Fact]
    public void Job_kinds_keep_their_stored_names() =>
        Assert.Equal(
            ["Backup", "Verify", "Prove", "Prune", "Check", "Drill", "Volumes"],
            Enum.GetValues<JobKind>().Select(kind => kind.StoredName())
        );

    private static void AssertName(MethodInfo setter)
    {
        var (owner, section) = (setter.GetParameters()[0].ParameterType, setter.GetParameters()[1].ParameterType);
        var document = RuntimeHelpers.GetUninitializedObject(owner);
        typeof(Sectioned)
            .GetProperty("Sections", BindingFlags.NonPublic | BindingFlags.Instance)!
            .SetValue(document, new Dictionary<string, object>());
        var value =
            section == typeof(bool) ? true
            : section == typeof(string) ? "text"
            : section == typeof(IReadOnlyDictionary<string, string>) ? new Dictionary<string, string>()
            : section.IsInterface ? Array.CreateInstance(section.GenericTypeArguments[0], 0)
            : RuntimeHelpers.GetUninitializedObject(section);

        setter.Invoke(null, [document, value]);

        Assert.Equal([JsonNamingPolicy.CamelCase.ConvertName(setter.Name[4..])], ((Sectioned)document).SectionNames);
        var read = setter.DeclaringType!.GetMethod($"g{setter.Name[1..]}", [owner])!.Invoke(null, [document]);
        Assert.True(
            read is true || ReferenceEquals(value, read) || (section.IsValueType && Equals(value, read)),
            setter.Name
        );
    }
}
