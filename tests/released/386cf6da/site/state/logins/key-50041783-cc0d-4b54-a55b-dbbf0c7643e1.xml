<?xml version="1.0" encoding="utf-8"?>
<key id="50041783-cc0d-4b54-a55b-dbbf0c7643e1" version="1">
  <creationDate>2027-01-04T01:38:52.8663327Z</creationDate>
  <activationDate>2027-01-04T01:38:52.8663327Z</activationDate>
  <expirationDate>2027-04-04T01:38:52.8663327Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>l5SLzP7iYtZuFov+wxGeWbXMV/uOdNM9t7XVZv7lMKs3kIVJIEfZJxCBznWEEgL2nI1zAz+vtQBW+1xKaNk+1g==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>