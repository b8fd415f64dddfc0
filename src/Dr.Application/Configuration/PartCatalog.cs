using Dr.Manifests;
using Dr.Modules.Restores;
using Dr.Modules.Sources;
using Dr.Recovery;

namespace Dr.Application.Configuration;

/// <summary>The parts that the modules declare, in the order of plans and reports. Pure.</summary>
public sealed class PartCatalog(IReadOnlyList<ISourceModule> modules)
{
    public IReadOnlyList<PartDefinition> All { get; } =
    [.. modules.SelectMany(module => module.Definitions).OrderBy(part => part.Order)];

    /// <summary>The names that <c>--only</c> takes.</summary>
    public IReadOnlyList<string> Names => [.. All.Where(part => part.Repairs is null).Select(part => part.Name)];

    public IEnumerable<string> WithHistory => All.Where(part => part.HasHistory).Select(part => part.Name);

    /// <summary>A part of another release gets the default facts.</summary>
    public PartDefinition this[string name] => All.FirstOrDefault(part => part.Name == name) ?? new(name);

    /// <summary>The source whose stored changes cover a part; usually the part itself.</summary>
    public string CarrierOf(string part) => this[part].ChangesIn ?? part;

    public IReadOnlyList<string> InOrder(IEnumerable<string> names) => [.. names.OrderBy(name => this[name].Order)];

    /// <summary>The parts that have a section in the inventory, and those that they restore.</summary>
    public IReadOnlyList<string> PlacedIn(Inventory inventory)
    {
        // why not the exact case: the JSON name of a section may have more capitals than its key
        var own = Names
            .Where(name => inventory.SectionNames.Contains(this[name].Section, StringComparer.OrdinalIgnoreCase))
            .ToList();
        return InOrder(own.Union(RestoredBy(own)));
    }

    /// <inheritdoc cref="PartDefinition.Restores"/>
    public IEnumerable<string> RestoredBy(IEnumerable<string> names) =>
        names.Select(name => this[name].Restores).OfType<string>();

    /// <summary>What a point holds, or should hold.</summary>
    public IReadOnlyList<string> HeldBy(Manifest manifest) =>
        InOrder(manifest.Sources.Select(source => source.Key).Where(name => this[name].IsExpectedIn(manifest)));

    public IReadOnlyList<string> HeldBy(RestoreSource source) =>
        source is RestoreSource.FromPoint point ? HeldBy(point.Point.Manifest) : source.Holds;

    public IReadOnlyList<PartDefinition> DefinitionsIn(Manifest manifest) =>
        [.. HeldBy(manifest).Select(name => this[name])];

    /// <summary>The parts that a restore would take from a point that holds everything.</summary>
    /// <param name="only">What was asked for; empty: everything.</param>
    public IReadOnlyList<string> NeededBy(Inventory inventory, IReadOnlyList<string> only) =>
        only.Count == 0
            ? WithoutAlternatives(PlacedIn(inventory))
            :
            [
                .. only.Union(
                    GroupsIn(PlacedIn(inventory)).Where(group => group.Any(only.Contains)).SelectMany(group => group)
                ),
            ];

    /// <summary>Leaves out each part whose data another of them restores by default.</summary>
    public IReadOnlyList<string> WithoutAlternatives(IReadOnlyList<string> names) =>
        [.. names.Where(name => this[name].AlternativeTo is not { } other || !names.Contains(other.Part))];

    /// <summary>The sets of parts that are restored together, given the parts that the inventory describes.</summary>
    public IEnumerable<IReadOnlyList<string>> GroupsIn(IReadOnlyList<string> placed) =>
        placed.Where(name => this[name].Needs.Count > 0).Select(name => InOrder([.. this[name].Needs, name]));

    /// <summary>The amounts of data that the plan restores, by <see cref="StepSize.Name"/>.</summary>
    public IReadOnlyDictionary<string, long> SizesOf(RestorePlan plan) =>
        plan
            .Parts.SelectMany(name => this[name].Sizes)
            .Select(size => (size.Name, Value: size.Of(plan)))
            .Where(size => size.Value is not null)
            .ToDictionary(size => size.Name, size => size.Value!.Value);
}
