using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Confinement;
using Dr.Restore;

CoreDumps.Forbid();
return ConfinedLauncher.Intercept(args, Console.Error)
    ?? await RestoreProgram.RunAsync(args, ProgramEnvironment.OfProcess());
