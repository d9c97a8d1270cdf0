package io.skep.ca;

import io.skep.model.spec.swarm.CaConfig;
import io.skep.model.spec.swarm.ExternalCa;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates clients for the external CAs of a swarm. A manager authenticates with its own
 * certificate.
 */
@FunctionalInterface
public interface ExternalAuthorities {
  /**
   * Returns a client for the external CA at these URLs.
   *
   * @param urls tried in this order
   * @param roots PEM: the server's certificate must be signed by one of them
   */
  ExternalAuthority clientFor(List<String> urls, String roots);

  /** Returns a factory whose clients authenticate with these credentials. */
  static ExternalAuthorities of(Credentials credentials) {
    return (urls, roots) -> ExternalAuthority.of(credentials, urls, roots);
  }

  /**
   * Returns the URLs of the configured external CAs that sign with the given root.
   *
   * @param root PEM of the root to look for
   * @param currentRoot PEM of the swarm's root, the default for external CAs that specify no
   *     certificate
   */
  static List<String> urls(@Nullable CaConfig config, String root, String currentRoot) {
    if (config == null || config.externalCas() == null) {
      return List.of();
    }
    return config.externalCas().stream()
        .filter(each -> RootCa.isSame(root, rootOf(each, currentRoot)))
        .map(ExternalCa::url)
        .filter(Objects::nonNull)
        .toList();
  }

  private static String rootOf(ExternalCa external, String currentRoot) {
    String configured = external.caCert();
    return configured == null || configured.isBlank() ? currentRoot : configured;
  }
}
