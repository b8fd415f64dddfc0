using Dr.Infrastructure.Yaml;
using Dr.Retention;

namespace Dr.Application.Configuration;

/// <summary>Reads <c>clusters[].retention</c> and <c>copies[].retention</c>.</summary>
internal static class RetentionBinding
{
    public static RetentionPolicy Bind(YamlSection section) => BindOver(section)(new RetentionPolicy());

    /// <returns>Replaces those rules of a policy that the section has.</returns>
    public static Func<RetentionPolicy, RetentionPolicy> BindOver(YamlSection section)
    {
        var atLeast = section.Optional<int?>("atLeast", text => AtLeastOne(text), null);
        var hourly = OptionalCount(section, "hourly");
        var daily = OptionalCount(section, "daily");
        var weekly = OptionalCount(section, "weekly");
        var monthly = OptionalCount(section, "monthly");
        var yearly = OptionalCount(section, "yearly");
        var deleted = OptionalCount(section, "deleted");
        var unattended = section.Optional<bool?>("unattended", text => YamlValues.Boolean(text), null);
        var timeZone = section.Optional<TimeZoneInfo?>("timeZone", YamlValues.TimeZone, null);
        return policy => new RetentionPolicy
        {
            AtLeast = atLeast ?? policy.AtLeast,
            Hourly = hourly ?? policy.Hourly,
            Daily = daily ?? policy.Daily,
            Weekly = weekly ?? policy.Weekly,
            Monthly = monthly ?? policy.Monthly,
            Yearly = yearly ?? policy.Yearly,
            Deleted = deleted ?? policy.Deleted,
            Unattended = unattended ?? policy.Unattended,
            TimeZone = timeZone ?? policy.TimeZone,
        };
    }

    private static int? OptionalCount(YamlSection section, string key) =>
        section.Optional<int?>(key, text => Count(text), null);

    private static int AtLeastOne(string text) =>
        Count(text) > 0 ? Count(text) : throw new FormatException("must be 1 or more: the newest point is always kept");

    private static int Count(string text) =>
        YamlValues.WholeNumber(text) is >= 0 and var count
            ? count
            : throw new FormatException($"'{text}' must not be negative");
}
