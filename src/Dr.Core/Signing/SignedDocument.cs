namespace Dr.Signing;

/// <summary>A document, and a signature of it that a trusted key has made.</summary>
internal sealed record SignedDocument(byte[] Content, byte[] Signature);
