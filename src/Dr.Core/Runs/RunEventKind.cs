using System.Text.Json.Serialization;

namespace Dr.Runs;

public enum RunEventKind
{
    [JsonStringEnumMemberName("begun")]
    Started,
    Progressed,
    Ended,
    Failed,
}
