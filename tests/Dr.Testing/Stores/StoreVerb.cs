namespace Dr.Testing.Stores;

/// <summary>The store operations that a scripted fault can target.</summary>
public enum StoreVerb
{
    Put,
    Open,
    Find,
    List,
    Delete,
}
