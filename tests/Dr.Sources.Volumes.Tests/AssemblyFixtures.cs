using Dr.Testing.Servers;
using Xunit.Sdk;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(SharedApiServer))]
[assembly: AssemblyFixture(typeof(SharedMinio))]
[assembly: Parallelization(Mode = ParallelMode.Collections, MaxThreads = 2)]
