using System.Text.Json.Serialization;

namespace Dr.Runs;

public enum RunEventKind
{
    [JsonStringEnumMemberName("begun")]
    Begun,
    Progressed,
    Ended,
    Failed,
}
