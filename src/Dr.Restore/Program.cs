using Dr.Infrastructure.CommandLine;
using Dr.Restore;

CoreDumps.Forbid();
return await RestoreProgram.RunAsync(args, ProgramEnvironment.OfProcess());
