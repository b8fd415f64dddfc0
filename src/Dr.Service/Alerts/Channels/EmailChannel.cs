using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Dr.Application.Configuration;
using Dr.Errors;
using Dr.Findings;
using Dr.Infrastructure.CommandLine;
using Dr.Infrastructure.Tls;
using Dr.Service.Logging;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using Microsoft.Extensions.Logging;
using MimeKit;

namespace Dr.Service.Alerts.Channels;

/// <summary>Sends e-mail through the operator's SMTP server.</summary>
internal sealed class EmailChannel(
    AlertChannelOptions options,
    EmailOptions email,
    TimeSpan repeat,
    NoticeText text,
    ProgramEnvironment environment,
    ILogger logger
) : IAlertChannel
{
    // Each retry sends the mail to the other recipients again, and a mailbox that stays full must not block their alerts forever.
    private const int MaxDeferrals = 4;

    private int _deferrals;

    public string Name => options.Name;

    public Severity From => options.From;

    public TimeSpan Repeat => repeat;

    public Task SendAsync(IReadOnlyList<Notice> notices, CancellationToken cancellationToken)
    {
        var message = new MimeMessage
        {
            Subject = NoticeText.Subject(notices),
            Body = new TextPart("plain") { Text = text.Body(notices) },
            Date = environment.Clock.GetUtcNow(),
        };
        message.From.Add(MailboxAddress.Parse(email.From));
        message.To.AddRange(email.To.Select(MailboxAddress.Parse));
        // Suppresses automatic replies such as out-of-office messages.
        message.Headers.Add("Auto-Submitted", "auto-generated");
        return TalkAsync(client => SendAsync(client, message, cancellationToken), cancellationToken);
    }

    public async Task<string> ReachAsync(CancellationToken cancellationToken)
    {
        await TalkAsync(client => client.NoOpAsync(cancellationToken), cancellationToken);
        return email.User is null ? $"{email.Host} answers" : $"{email.Host} accepts the login";
    }

    private async Task SendAsync(LenientSmtpClient client, MimeMessage message, CancellationToken cancellationToken)
    {
        await client.SendAsync(message, cancellationToken);
        _deferrals = client.Deferral is null ? 0 : _deferrals + 1;
        if (client.Deferral is { } deferral && _deferrals <= MaxDeferrals)
        {
            throw deferral;
        }
    }

    private async Task TalkAsync(Func<LenientSmtpClient, Task> talk, CancellationToken cancellationToken)
    {
        using var client = new LenientSmtpClient(
            (address, reason) => logger.RecipientRefused(options.Name, address, reason)
        )
        {
            CheckCertificateRevocation = false,
        };
        Trust(client);
        try
        {
            await client.ConnectAsync(email.Host, email.Port, Encryption(email.Tls), cancellationToken);
            if (email is { User: { } user, Password: { } password })
            {
                var secret = password.ReadText("the password for e-mail", environment.Variable).Trim();
                await client.AuthenticateAsync(user, secret, cancellationToken);
            }

            await talk(client);
            await client.DisconnectAsync(true, cancellationToken);
        }
        catch (Exception exception)
            when (exception
                    is SocketException
                        or IOException
                        or CommandException
                        or ProtocolException
                        or AuthenticationException
                        or SslHandshakeException
                        or NotSupportedException
            )
        {
            throw new DrException(
                ErrorCode.Failed,
                $"cannot send e-mail through {email.Host}:{email.Port}: {ReasonOf(exception)}",
                HintOf(exception)
            );
        }
    }

    private void Trust(SmtpClient client)
    {
        if (email.AuthorityFile is not { } file)
        {
            return;
        }

        var policy = TrustedAuthorities.PolicyOf(AuthoritiesFile.Read(file), environment.Clock);
        client.ServerCertificateValidationCallback = (_, certificate, sent, errors) =>
        {
            using var chain = new X509Chain { ChainPolicy = policy };

            // The intermediate certificates that the server sent.
            chain.ChainPolicy.ExtraStore.AddRange(sent?.ChainPolicy.ExtraStore ?? []);
            return certificate is X509Certificate2 shown
                && !errors.HasFlag(System.Net.Security.SslPolicyErrors.RemoteCertificateNameMismatch)
                && chain.Build(shown);
        };
    }

    private static SecureSocketOptions Encryption(EmailTls tls) =>
        tls switch
        {
            EmailTls.Implicit => SecureSocketOptions.SslOnConnect,
            EmailTls.None => SecureSocketOptions.None,
            _ => SecureSocketOptions.StartTls,
        };

    // The server's response to a failed login is omitted, because it can echo the credentials.
    private static string ReasonOf(Exception exception) =>
        exception switch
        {
            AuthenticationException => "the server refuses the login",
            SslHandshakeException => "the TLS handshake failed, or the certificate is not trusted",
            NotSupportedException => "the server does not offer STARTTLS",
            SmtpCommandException refused => $"the server answered {(int)refused.StatusCode}: {refused.Message}",
            SocketException socket => socket.Message,
            _ => "the connection was lost",
        };

    private static string HintOf(Exception exception) =>
        exception switch
        {
            AuthenticationException => "check email.user and the contents of email.passwordFile",
            SslHandshakeException => "set email.ca to the server's CA, and use a host name that is in its certificate",
            NotSupportedException => "try `tls: implicit` with port 465, or `tls: none` for a server on this machine",
            SmtpCommandException =>
                "ask the server's administrator whether it accepts this sender and these recipients",
            _ => "check the host, the port and the network connection to the server",
        };
}
