using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Confinement;
using Dr.Service;

CoreDumps.Forbid();
NativeHeap.Share();
return ConfinedLauncher.Intercept(args, Console.Error)
    ?? await ServiceProgram.RunAsync(args, ProgramEnvironment.OfProcess());
