using System.CommandLine;
using Dr.Errors;
using Dr.Infrastructure.CommandLine;
using Dr.Setup.Keys;
using Spectre.Console;

namespace Dr.Service.Commands;

internal sealed class KeygenCommand : DrCommand
{
    private readonly Option<string> _to = new("--to")
    {
        Description = "the directory for the keys; created if needed",
        HelpName = "DIR",
        DefaultValueFactory = _ => "keys",
    };

    private readonly Option<bool> _identityOnly = new("--identity-only")
    {
        Description = "generate only an identity, for another person or safe",
    };

    private readonly Option<bool> _signingOnly = new("--signing-only")
    {
        Description = "generate only a signing key, for another backup machine",
    };

    public KeygenCommand(ProgramEnvironment environment)
        : base(environment, "keygen", "Generate a signing key and an identity. Never overwrites a key.")
    {
        Options.Add(_to);
        Options.Add(_identityOnly);
        Options.Add(_signingOnly);
    }

    public override IReadOnlyList<Example> Examples =>
        [
            new("dr-service keygen --to /etc/dr/keys", "generate both keys for a new installation"),
            new("dr-service keygen --identity-only --to escrow", "generate an escrow identity, on another machine"),
        ];

    protected override Task<ErrorCode?> RunAsync(Invocation invocation, CancellationToken cancellationToken)
    {
        var files = new NewKeyFiles(invocation.PathOf(_to)!, invocation.Clock, invocation.ProgramEnvironment.Random);
        var keys = files.Write(KindsOf(invocation));
        invocation.Write(keys, console => Show(console, keys));
        return Task.FromResult<ErrorCode?>(null);
    }

    private KeyKinds KindsOf(Invocation invocation) =>
        (invocation.Value(_identityOnly), invocation.Value(_signingOnly)) switch
        {
            (true, true) => throw new DrException(
                ErrorCode.Usage,
                "--identity-only and --signing-only cannot be combined",
                "omit both to generate both keys"
            ),
            (true, _) => KeyKinds.Identity,
            (_, true) => KeyKinds.Signing,
            _ => KeyKinds.Identity | KeyKinds.Signing,
        };

    private static void Show(IAnsiConsole console, NewKeys keys)
    {
        if (keys.Signing is { } signing)
        {
            console.Heading("Signing key");
            console.Facts(
                ("private", $"{signing.KeyFile}   stays on this machine; dr.yaml: signing.key"),
                ("public", $"{signing.PublicKeyFile}   copy to the safe and restore hosts; dr.yaml: signing.trusted"),
                ("key id", signing.KeyId)
            );
        }

        if (keys.Identity is { } identity)
        {
            console.Heading("Identity");
            console.Facts(
                ("private", $"{identity.IdentityFile}   decrypts every point encrypted to it"),
                ("recipient", $"{identity.Recipient}   dr.yaml: clusters[].recipients; Helm: recipient")
            );
            console.WriteLine();
            if (keys.Signing is null)
            {
                console.WriteLine("For the nightly proof keep it here, as keys/prover.age beside dr.yaml. Otherwise:");
            }

            console.WriteLine(
                "Escrow the identity now, as recovery.age: without it no recovery point can be decrypted."
            );
            console.WriteLine("  1. print it or copy it to two offline media, kept in separate places");
            console.WriteLine($"  2. compare both copies: sha256sum {identity.IdentityFile}");
            console.WriteLine("  3. put it on the machine that restores (dr.yaml: identities), then remove it here:");
            console.WriteLine($"     shred -u {identity.IdentityFile}");
        }

        console.WriteLine();
        console.WriteLine("Next: add the keys to dr.yaml, then run `dr-service check`.");
    }
}
