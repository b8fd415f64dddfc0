using System.Text.Json;
using Dr.Json;
using Dr.Recovery;

namespace Dr.Application.Configuration;

/// <summary>Writes values into generated YAML so that they are read back unchanged.</summary>
public static class YamlQuoting
{
    public static string Text(string value) =>
        value.Length > 0
        && value.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_' or '/')
        && value is not ("null" or "-")
            ? value
            : JsonSerializer.Serialize(value, DrJson.Line);

    public static string List(IEnumerable<string> values) => $"[{string.Join(", ", values.Select(Text))}]";

    /// <summary>The <c>ssh:</c> mapping for the options <c>--ssh-user</c>, <c>--sudo</c> and <c>--daemonset</c>.</summary>
    public static string Ssh(SshAccess access) =>
        access.DaemonSet is { } daemonSet
            ? $"{{daemonSet: {daemonSet}{(daemonSet.Kubeconfig is { } file ? $", kubeconfig: {Text(file)}" : "")}}}"
            : $"{{{(access.User is { } user ? $"user: {Text(user)}, " : "")}sudo: {(access.Sudo ? "true" : "false")}}}";
}
