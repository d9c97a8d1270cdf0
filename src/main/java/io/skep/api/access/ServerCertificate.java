package io.skep.api.access;

import com.typesafe.config.Config;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.resource.ObjectLookup;
import io.skep.ca.CertificateAuthority;
import io.skep.ca.CertificateRequest;
import io.skep.ca.PemContext;
import io.skep.ca.PkiException;
import io.skep.entity.access.AccessEvent.AccessEnabled;
import io.skep.external.files.TextFile;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the TLS context for a manager's API; empty while access control is off, as there is no
 * API CA then. The certificate is reissued, or read again from the configured files, every hour.
 */
public final class ServerCertificate implements Supplier<Optional<SSLContext>> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCertificate.class);
  private static final Duration RENEWAL_INTERVAL = Duration.ofHours(1);
  private static final Duration VALIDITY = Duration.ofDays(90);

  // The event AccessEnabled holds the CA's certificate and encrypted key.
  private record CachedContext(AccessEnabled ca, Instant time, SSLContext context) {}

  private @Nullable CachedContext cached;
  private final SwarmLifecycle lifecycle;
  private final Config settings;

  /** Takes the {@code skep.tls} section of the configuration. */
  public ServerCertificate(SwarmLifecycle lifecycle, Config settings) {
    this.lifecycle = lifecycle;
    this.settings = settings;
  }

  @Override
  public synchronized Optional<SSLContext> get() {
    ActiveSwarm swarm = lifecycle.activeSwarm().orElse(null);
    AccessEnabled ca = swarm == null ? null : swarm.view().current().policy().ca();
    if (swarm == null || ca == null) {
      return Optional.empty();
    }
    Instant now = Instant.now();
    if (cached == null
        || !cached.ca().equals(ca)
        || now.isAfter(cached.time().plus(RENEWAL_INTERVAL))) {
      try {
        cached = new CachedContext(ca, now, create(swarm, ca, now));
      } catch (IOException | PkiException | ApiException e) {
        LOG.error("no certificate for the API, see skep.tls: {}", e.toString());
      }
    }
    return Optional.ofNullable(cached).map(CachedContext::context);
  }

  private SSLContext create(ActiveSwarm swarm, AccessEnabled ca, Instant now) throws IOException {
    if (!settings.getString("certificate-file").isEmpty()) {
      return PemContext.forServer(
          ca.certificate(),
          TextFile.readAscii(Path.of(settings.getString("certificate-file"))),
          TextFile.readAscii(Path.of(settings.getString("key-file"))));
    }
    Set<String> hosts = new TreeSet<>(settings.getStringList("names"));
    hosts.add("localhost");
    lifecycle
        .localNodeId()
        .flatMap(swarm.view().current()::node)
        .ifPresent(
            node -> {
              hosts.add(ObjectLookup.hostname(node.value()));
              hosts.add(Objects.requireNonNullElse(node.value().status().address(), ""));
            });
    NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(address -> !address.isLinkLocalAddress())
        .forEach(address -> hosts.add(address.getHostAddress().replaceFirst("%.*", "")));
    hosts.remove("");
    CertificateRequest csr = CertificateRequest.create(new SecureRandom());
    String chain =
        CertificateAuthority.of(ca.certificate(), ClientCaKey.decrypt(swarm, ca))
            .signForApi(csr.request(), "manager", hosts, now, now.plus(VALIDITY));
    return PemContext.forServer(ca.certificate(), chain, csr.key());
  }
}
