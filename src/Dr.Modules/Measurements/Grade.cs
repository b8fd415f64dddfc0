using Dr.Findings;

namespace Dr.Modules.Measurements;

/// <summary>One figure compared with the profile's requirement.</summary>
/// <param name="Subject">The host; for a link <c>FROM → TO</c>.</param>
/// <param name="Figure">Its <c>Preflight.Figure.Key</c>.</param>
/// <param name="Measured">Null: it could not be measured, which is never a pass.</param>
/// <param name="Want">Worse is a warning.</param>
/// <param name="Must">Worse fails.</param>
public sealed record Grade(
    string Subject,
    string Figure,
    double? Measured,
    double? Want,
    double? Must,
    GradeResult Result
)
{
    /// <summary>Grades one figure, with a finding unless it passes.</summary>
    /// <param name="measured">Null if it could not be measured.</param>
    /// <param name="source">The origin of the requirement, for the message: <c>small asks of etcd</c>.</param>
    public static Graded Of(Figure figure, string subject, double? measured, Requirement asked, string source)
    {
        var result = measured switch
        {
            null => GradeResult.Unmeasured,
            { } value when asked.Must is { } must && !figure.Suffices(value, must) => GradeResult.Fail,
            { } value when asked.Want is { } want && !figure.Suffices(value, want) => GradeResult.Warn,
            _ => GradeResult.Pass,
        };
        var grade = new Grade(subject, figure.Key, measured, asked.Want, asked.Must, result);
        return new Graded(grade, result == GradeResult.Pass ? null : ToFinding(figure, grade, source));
    }

    private static Finding ToFinding(Figure figure, Grade grade, string source)
    {
        var bound = figure.MoreIsBetter ? "at least" : "at most";
        string[] asked =
        [
            .. grade.Want is { } want ? [$"{bound} {figure.Text(want)}"] : Array.Empty<string>(),
            .. grade.Must is { } must
                ? [$"refuses {(figure.MoreIsBetter ? "less" : "more")} than {figure.Text(must)}"]
                : Array.Empty<string>(),
        ];
        var wanted = $"{source} {string.Join(" and ", asked)}";
        return grade.Measured is { } measured
            ? new Finding(
                grade.Result == GradeResult.Fail ? Severity.Critical : Severity.Warning,
                figure.Code,
                grade.Subject,
                $"{figure.Title} of {grade.Subject}: {figure.Text(measured)}; {wanted}",
                figure.Hint
            )
            : new Finding(
                Severity.Warning,
                Codes.Host.Unmeasured,
                grade.Subject,
                $"{figure.Title} of {grade.Subject} could not be measured; {wanted}",
                "measure it manually; an unmeasured figure does not count as passed"
            );
    }
}

/// <summary>A grade and its finding, which is null if it passed.</summary>
public sealed record Graded(Grade Grade, Finding? Finding);

public enum GradeResult
{
    Pass,
    Warn,
    Fail,
    Unmeasured,
}
