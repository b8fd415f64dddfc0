namespace Dr.Recovery;

public static class NamespacedName
{
    /// <param name="example">For the error.</param>
    /// <exception cref="FormatException">It is not <c>NAMESPACE/NAME</c>.</exception>
    public static (string Namespace, string Name) Parse(string text, string example) =>
        text.Split('/') is [var space, var name] && IsName(space) && IsName(name)
            ? (space, name)
            : throw new FormatException($"'{text}' is not NAMESPACE/NAME, such as {example}");

    private static bool IsName(string text) =>
        text is [not ('-' or '.'), ..]
        && text.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '-' or '.');
}
