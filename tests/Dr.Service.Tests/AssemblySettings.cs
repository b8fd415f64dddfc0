using Xunit.Sdk;
using Xunit.v3;

// why four: most of these tests wait for the service's timers, which fire every second or two, and use almost no CPU meanwhile
[assembly: Parallelization(Mode = ParallelMode.Collections, MaxThreads = 4)]
