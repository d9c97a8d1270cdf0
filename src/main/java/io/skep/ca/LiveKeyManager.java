package io.skep.ca;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Uses the node's current certificate at each handshake. The alias names the certificate's
 * revision, so that a renewal during a handshake cannot mix the old key with the new certificate.
 */
final class LiveKeyManager extends X509ExtendedKeyManager {
  private final Supplier<CredentialState> current;
  private final Function<String, @Nullable CredentialState> byAlias;

  LiveKeyManager(
      Supplier<CredentialState> current, Function<String, @Nullable CredentialState> byAlias) {
    this.current = current;
    this.byAlias = byAlias;
  }

  @Override
  public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {current.get().alias()};
  }

  @Override
  public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {current.get().alias()};
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return choose(keyType);
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return choose(keyType);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return choose(keyType);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return choose(keyType);
  }

  private @Nullable String choose(String... keyTypes) {
    CredentialState credentialState = current.get();
    String ownAlgorithm = credentialState.key().getAlgorithm();
    for (String type : keyTypes) {
      if (type.equals(ownAlgorithm)
          || type.startsWith(ownAlgorithm + "_")
          || type.equals("UNKNOWN")) {
        return credentialState.alias();
      }
    }
    return null;
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    CredentialState credentialState = byAlias.apply(alias);
    return credentialState == null ? null : credentialState.chain();
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    CredentialState credentialState = byAlias.apply(alias);
    return credentialState == null ? null : credentialState.key();
  }
}
