namespace Dr.Setup.Keys;

/// <summary>The generated keys. Holds only paths and public keys.</summary>
public sealed record NewKeys(string Folder, NewSigningKey? Signing, NewIdentity? Identity);

public sealed record NewSigningKey(string KeyFile, string PublicKeyFile, string KeyId);

public sealed record NewIdentity(string IdentityFile, string Recipient);
