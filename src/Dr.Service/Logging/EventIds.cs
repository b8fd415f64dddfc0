namespace Dr.Service.Logging;

/// <summary>Log event ids. They are a public interface: an id keeps its meaning and is never reused.</summary>
internal static class EventIds
{
    // The service itself, 1000-1099
    public const int ServiceStarted = 1000;
    public const int ServiceEnding = 1001;
    public const int ConfigurationRefused = 1002;
    public const int ServiceEndedBadly = 1003;

    // Jobs, 1100-1199
    public const int WorkDone = 1100;
    public const int WorkDegraded = 1101;
    public const int WorkFailed = 1102;
    public const int WorkGivenUp = 1103;
    public const int WorkDue = 1104;
    public const int NotScheduled = 1105;
    public const int ScheduleUnknown = 1106;
    public const int SandboxLeft = 1107;
    public const int ScheduleDamaged = 1108;
    public const int ScheduleOver = 1109;
    public const int ScheduleInMemory = 1110;
    public const int WorkSilent = 1111;

    // Store polling, 1200-1299
    public const int StoreUnreadable = 1200;
    public const int StoreReadable = 1201;
    public const int NightsForgotten = 1202;
    public const int StoreRetried = 1203;

    // Alerts, 1300-1399
    public const int AlertSent = 1300;
    public const int ChannelFailed = 1301;
    public const int AlertsForgotten = 1302;
    public const int RecipientRefused = 1303;

    // Web interface and API, 1400-1499
    public const int LoggedIn = 1400;
    public const int LoginRefused = 1401;
    public const int RequestRefused = 1402;
    public const int Asked = 1403;
    public const int RequestFailed = 1404;
    public const int CertificateKept = 1405;
    public const int RequestsRefused = 1406;
    public const int PageKeyUnusable = 1407;

    // Continuous protection, 1500-1599
    public const int ChangesFollowed = 1500;
    public const int ChangesNotFollowed = 1501;
    public const int ChangesGap = 1502;

    // Copies, 1600-1699
    public const int PointCopied = 1600;
    public const int CopyFailed = 1601;
}
