namespace Dr.Testing.Servers;

/// <summary>
/// A real mail server (aiosmtpd) that requires TLS and a login, and stores the mail: STARTTLS on port 587, implicit TLS on port 465. It
/// rejects one address and defers another.
/// </summary>
public sealed class MailServer : IAsyncDisposable
{
    public const string User = "dr";
    public const string Password = "canary-mail-password";

    /// <summary>A recipient that no longer exists.</summary>
    public const string Refused = "gone@example.org";

    /// <summary>A recipient whose mailbox is full.</summary>
    public const string PutOff = "full@example.org";

    private const string Program = """
        import signal, ssl, sys
        from aiosmtpd.controller import Controller
        from aiosmtpd.handlers import Mailbox
        from aiosmtpd.smtp import AuthResult

        host, folder, certificate, key, user, password, refused, put_off = sys.argv[1:]
        tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        tls.load_cert_chain(certificate, key)

        def login(server, session, envelope, mechanism, given):
            return AuthResult(success=(given.login.decode(), given.password.decode()) == (user, password), handled=False)

        class Box(Mailbox):
            async def handle_RCPT(self, server, session, envelope, address, options):
                if address == refused:
                    return "550 no such user"
                if address == put_off:
                    return "452 mailbox full"
                envelope.rcpt_tos.append(address)
                return "250 OK"

        box = Box(folder + "/box")
        rules = dict(auth_required=True, authenticator=login)
        start = Controller(box, host, 587, tls_context=tls, require_starttls=True, **rules)
        whole = Controller(box, host, 465, ssl_context=tls, auth_require_tls=False, **rules)
        start.start()
        whole.start()
        open(folder + "/ready", "w").close()
        signal.pause()
        """;

    private readonly TestFolder _folder = TestFolder.Create("mail");
    private readonly LoopbackSubnet _subnet = LoopbackSubnet.Claim();
    private readonly ProcessRunner _process;

    private MailServer()
    {
        Host = _subnet.Address(1);
        var certificates = TestCertificates.Create(_folder.Path, [Host], viaIntermediate: true);
        AuthorityFile = certificates.AuthorityFile;
        var python = TestCache.Require("alerting/python/aiosmtpd/__init__.py", "eng/alerting.sh");
        File.WriteAllText(_folder.File("server.py"), Program);
        _process = new ProcessRunner(
            "/usr/bin/env",
            [
                $"PYTHONPATH={Path.GetFullPath("../..", python)}",
                StockTools.Python,
                _folder.File("server.py"),
                Host,
                _folder.SubFolder("mail"),
                certificates.ServerCertificateFile,
                certificates.ServerKeyFile,
                User,
                Password,
                Refused,
                PutOff,
            ],
            _folder.Path
        );
    }

    public string Host { get; }

    public string AuthorityFile { get; }

    /// <summary>All delivered messages, in wire format.</summary>
    public IReadOnlyList<string> Mails =>
        [
            .. Directory
                .EnumerateFiles(_folder.File("mail/box/new"))
                .Order(StringComparer.Ordinal)
                .Select(File.ReadAllText),
        ];

    public static async Task<MailServer> StartAsync()
    {
        var server = new MailServer();
        await server._process.StartAsync(CancellationToken.None);
        await Waiting.UntilAsync(
            $"the mail server listens ({await server._process.LogAsync(CancellationToken.None)})",
            Waiting.WaitTimeout,
            _ => Task.FromResult(File.Exists(server._folder.File("mail/ready"))),
            CancellationToken.None
        );
        return server;
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        _subnet.Dispose();
        _folder.Dispose();
    }
}
