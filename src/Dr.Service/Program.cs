using Dr.Infrastructure.CommandLine;
using Dr.Service;

CoreDumps.Forbid();
NativeHeap.Share();
return await ServiceProgram.RunAsync(args, ProgramEnvironment.OfProcess());
