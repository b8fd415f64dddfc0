namespace Dr.Infrastructure.Redaction;

/// <summary>What a leak looks like.</summary>
/// <param name="Code">Stable and greppable.</param>
/// <param name="Sentence">Describes to users what is detected.</param>
public sealed record LeakKind(string Code, string Sentence)
{
    public static readonly LeakKind PrivateKey = new(
        "private-key",
        "A private key: PEM (also in base64, also of OpenSSH and PGP), DER in base64, PuTTY, age."
    );

    public static readonly LeakKind KubeconfigKey = new("kubeconfig-key", "`client-key-data` of a kubeconfig.");

    public static readonly LeakKind Jwt = new("jwt", "A signed JSON web token, such as that of a service account.");

    public static readonly LeakKind CloudKey = new("cloud-key", "An access key of AWS, Google Cloud or Azure.");

    public static readonly LeakKind ServiceToken = new(
        "service-token",
        "A token with its issuer's prefix: GitHub, GitLab, Slack, Stripe, npm, HashiCorp Vault, DigitalOcean, SendGrid, Rancher."
    );

    public static readonly LeakKind UrlPassword = new(
        "url-password",
        "A password in an address: `scheme://user:password@host`."
    );

    public static readonly LeakKind Authorization = new(
        "authorization",
        "An `Authorization` header with a literal `Bearer` or `Basic` value."
    );

    public static readonly LeakKind RegistryLogin = new(
        "registry-login",
        "`auth` of a Docker configuration: base64 of `user:password`."
    );

    public static readonly LeakKind PasswordHash = new(
        "password-hash",
        "A password hash, such as from htpasswd or crypt: it can be cracked offline."
    );

    public static readonly LeakKind Password = new(
        "password",
        "A literal value in a field, environment variable, argument or configuration line that is named like a password."
    );

    public static readonly LeakKind Token = new(
        "token",
        "A random-looking value that is named like a token, secret, credential, or API, access or private key."
    );

    public static readonly LeakKind SecretObject = new(
        "secret-object",
        "A Kubernetes Secret with its data embedded in another object, such as a manifest in a config map or a Helm release."
    );

    public static IReadOnlyList<LeakKind> All { get; } =
    [
        PrivateKey,
        KubeconfigKey,
        Jwt,
        CloudKey,
        ServiceToken,
        UrlPassword,
        Authorization,
        RegistryLogin,
        PasswordHash,
        Password,
        Token,
        SecretObject,
    ];
}
