using Dr.Recovery;

namespace Dr.Sources.Keys.Planning;

/// <summary>What key material adds to plans and reports.</summary>
public static class KeysSections
{
    extension(RestorePlan plan)
    {
        public KeysRestorePlan? Keys
        {
            get => plan.Section<KeysRestorePlan>("keys");
            set => plan.SetSection("keys", value);
        }
    }

    extension(RestoreReport report)
    {
        public KeysObservation? Keys
        {
            get => report.Section<KeysObservation>("keys");
            set => report.SetSection("keys", value);
        }
    }
}
