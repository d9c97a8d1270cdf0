package io.skep.ca;

import io.skep.model.spec.swarm.CaConfig;
import io.skep.model.spec.swarm.ExternalCa;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Creates clients for external CAs, which authenticate with this manager's certificate. */
@FunctionalInterface
public interface ExternalCaClients {
  /** Returns a client that tries the URLs in order, and trusts only these roots (PEM). */
  ExternalAuthority clientFor(List<String> urls, String roots);

  static ExternalCaClients of(Credentials credentials) {
    return (urls, roots) -> ExternalAuthority.of(credentials, urls, roots);
  }

  /**
   * Returns the URLs of the configured external CAs that sign with {@code root} (PEM). A CA that
   * specifies no certificate signs with {@code currentRoot}, the swarm's root.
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
