using System.Text;
using System.Text.Json.Nodes;
using Dr.History.Changes;
using Dr.History.Undo;
using Dr.Infrastructure.KubernetesApi;
using Dr.Sources.Kubernetes.Comparison;

namespace Dr.Application.Tests.Undo;

/// <summary>Changes of objects, written as <c>Kind/namespace/name</c> or <c>Kind/name</c>. They follow each other within 10 ms.</summary>
internal sealed class Story(params string[] items)
{
    private readonly List<ObjectSelection> _items = [.. items.Select(item => new ObjectSelection([], [item]))];
    private readonly Dictionary<string, JsonObject> _live = [];
    private readonly List<ObjectState> _changes = [];
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    public bool IsLate { get; set; }

    public string Manager { get; set; } = "kubectl";

    /// <summary>The order of the next change.</summary>
    public int Next => _changes.Count + 1;

    public Story Wait(double seconds)
    {
        _now = _now.AddSeconds(seconds);
        return this;
    }

    public Story Create(params string[] names) => Array.ConvertAll(names, name => Create(name, _ => { }))[0];

    public Story CreateOwned(string name, string owner) =>
        Create(
            name,
            metadata =>
                metadata["ownerReferences"] = new JsonArray(
                    new JsonObject
                    {
                        ["kind"] = owner.Split('/')[0],
                        ["uid"] = _live[owner].TextAt("metadata", "uid"),
                        ["controller"] = true,
                    }
                )
        );

    public Story CreateHook(string name) =>
        Create(name, metadata => metadata["annotations"] = new JsonObject { ["helm.sh/hook"] = "pre-install" });

    public Story CreateOfRelease(string name) =>
        Create(
            name,
            metadata =>
                metadata["annotations"] = new JsonObject
                {
                    ["meta.helm.sh/release-name"] = "web",
                    ["meta.helm.sh/release-namespace"] = "shop",
                }
        );

    /// <summary>Creates or changes a record of that release.</summary>
    public Story Record(string name, string status)
    {
        void Mark(JsonObject metadata) =>
            metadata["labels"] = new JsonObject
            {
                ["owner"] = "helm",
                ["name"] = "web",
                ["status"] = status,
            };
        return _live.ContainsKey(name) ? Change(name, Mark) : Create(name, Mark);
    }

    public Story Restore(string name) =>
        Create(
            name,
            metadata =>
                metadata["managedFields"] = new JsonArray(new JsonObject { ["manager"] = ApiWrite.FieldManager })
        );

    /// <summary>Creates or changes objects with a server-side apply.</summary>
    public Story Apply(params string[] names)
    {
        void Mark(JsonObject metadata)
        {
            metadata["edited"] = Next;
            metadata["managedFields"] = new JsonArray(
                new JsonObject
                {
                    ["manager"] = Manager,
                    ["operation"] = "Apply",
                    ["time"] = $"{Next}",
                }
            );
        }

        return Array.ConvertAll(names, name => _live.ContainsKey(name) ? Change(name, Mark) : Create(name, Mark))[0];
    }

    public Story Revert(string name) => Change(name, metadata => metadata.Remove("edited"));

    public Story Edit(string name) => Change(name, metadata => metadata["edited"] = Next);

    public Story Orphan(string name) => Change(name, metadata => metadata.Remove("ownerReferences"));

    public Story Terminate(string name) => Change(name, metadata => metadata["deletionTimestamp"] = "now");

    public Story Delete(params string[] names)
    {
        foreach (var name in names)
        {
            _live.Remove(name);
            Add(name);
        }

        return this;
    }

    public Mistake? Find(int item = 0, bool isWhole = true, bool overwrites = false) =>
        new MistakeSearch(new([], _changes), item, _items[item], isWhole) { Overwrites = overwrites }.Find();

    /// <summary>Undoes the mistake of each item.</summary>
    public ObjectChoice Undo(bool isWhole = true, bool overwrites = false)
    {
        var timeline = new Timeline([], _changes);
        var choice = new ObjectChoice(timeline);
        foreach (var (item, selection) in _items.Index())
        {
            var mistake = new MistakeSearch(timeline, item, selection, isWhole).Find()!;
            choice.AddMistake(item, mistake, withSurvivors: overwrites);
            new SideEffectSearch(timeline, Incident.Of(mistake), choice).AddAll();
        }

        return choice;
    }

    public ObjectChoice StateBefore(int order, bool overwrites = false)
    {
        var timeline = new Timeline([], _changes);
        var choice = new ObjectChoice(timeline);
        var time = _changes[order - 1].Time;
        choice.AddState(0, order, time);
        new SideEffectSearch(timeline, Incident.Since(timeline, 0, order, time, overwrites), choice).AddAll();
        return choice;
    }

    private static ObjectName NameOf(string text)
    {
        var (parts, kind) = (text.Split('/'), text.Split('/')[0]);
        var group = kind switch
        {
            "Widget" => "example.com",
            "CustomResourceDefinition" => "apiextensions.k8s.io",
            _ => "",
        };
        return new(
            new(group, "v1", kind, $"{kind.ToLowerInvariant().TrimEnd('s')}s", parts.Length == 3),
            parts.Length == 3 ? parts[1] : null,
            parts[^1]
        );
    }

    private Story Create(string text, Action<JsonObject> adapt)
    {
        var name = NameOf(text);
        _live[text] = new()
        {
            ["apiVersion"] = name.Type.ApiVersion,
            ["kind"] = name.Type.Kind,
            ["metadata"] = new JsonObject
            {
                ["name"] = name.Name,
                ["namespace"] = name.Namespace,
                ["uid"] = $"uid-{Next}",
            },
        };
        return Change(text, adapt);
    }

    private Story Change(string text, Action<JsonObject> adapt)
    {
        adapt(_live[text].ObjectAt("metadata")!);
        Add(text);
        return this;
    }

    private void Add(string text)
    {
        var bytes = _live.TryGetValue(text, out var content) ? Encoding.UTF8.GetBytes(content.ToJsonString()) : null;
        var facts = bytes is null ? null : StateFacts.Of(NameOf(text), StoredValue.Of(bytes), bytes, _items);
        _changes.Add(new(NameOf(text), text, facts, _now) { After = Next, IsLate = IsLate });
        Wait(0.01);
    }
}
