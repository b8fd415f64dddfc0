using Dr.Errors;

namespace Dr.Modules.Checks;

/// <summary>The result of one check.</summary>
/// <param name="Name">The kind of thing checked, for example <c>store</c>.</param>
/// <param name="Passed">Whether a backup can rely on it.</param>
/// <param name="Hint">The next step if it failed.</param>
/// <param name="Code">Null if it passed.</param>
public sealed record CheckItem(string Name, string Subject, bool Passed, string Text, string Hint, ErrorCode? Code);
