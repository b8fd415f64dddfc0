namespace Dr.Sources.MySql.Format;

/// <summary>The captured server lacked transactions that its primary or its cluster had committed.</summary>
/// <param name="Moment">The time up to which it had all of them; null if unknown.</param>
public sealed record MySqlBehind(DateTimeOffset? Moment = null);
