package io.skep.automation.registry;

import io.skep.automation.DigestRequest;
import io.skep.automation.DigestResponse;
import io.skep.automation.runtime.DigestSource;
import io.skep.external.http.WebCalls;
import io.skep.external.registry.Login;
import io.skep.external.registry.NodeLogins;
import io.skep.model.image.PullFailure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.StringJoiner;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the digests of image tags with HEAD requests, which no registry counts as pulls.
 * Connects as Docker Engine would: through its mirrors and proxies, and with its certificates. If
 * HEAD fails, the result is {@code NeedsEngine}: the engine may still be able to fetch the digest.
 */
public final class Registries implements DigestSource {
  private static final Logger LOG = LoggerFactory.getLogger(Registries.class);
  private static final URI DOCKER_HUB = URI.create("https://registry-1.docker.io");
  private static final Path CERTS_DIRECTORY = Path.of("/etc/docker/certs.d");

  /** The engine's settings are cached, because {@code GET /info} makes it run several processes. */
  private static final Duration SETTINGS_TTL = Duration.ofMinutes(1);

  private final RegistryEngine engine;
  private final NodeLogins logins;
  private final RegistryTls tls;
  private final URI hub;
  private final ReentrantLock settingsLock = new ReentrantLock();
  private EngineSettings settings = EngineSettings.DEFAULT;
  private long settingsExpiryNanos = System.nanoTime();

  public Registries(RegistryEngine engine, NodeLogins logins) {
    this(engine, logins, CERTS_DIRECTORY, DOCKER_HUB);
  }

  Registries(RegistryEngine engine, NodeLogins logins, Path certificates, URI hub) {
    this.logins = logins;
    this.engine = engine;
    this.tls = new RegistryTls(certificates);
    this.hub = hub;
  }

  @Override
  public DigestResponse digest(DigestRequest request) throws InterruptedException {
    String image = request.image();
    NodeLogins.Outcome<DigestResponse> outcome =
        logins.tryLogins(
            image,
            request.credentials(),
            login ->
                request.viaEngine()
                    ? fetchViaEngine(image, login)
                    : head(ImageTag.of(image), Login.of(login)),
            DigestResponse.Refused.class::isInstance);
    return outcome.result() instanceof DigestResponse.Refused(String reason)
        ? new DigestResponse.Refused(reason + outcome.refusalHint())
        : outcome.result();
  }

  private DigestResponse head(ImageTag image, Login credentials) throws InterruptedException {
    EngineSettings engineSettings = settings();
    if (!image.registry().isEmpty()) {
      return tryEachUrl(engineSettings, image, credentials);
    }
    for (URI mirror : engineSettings.mirrors()) {
      // Send no credentials to a mirror, because they are for Docker Hub only.
      if (head(engineSettings, mirror, image, Login.NONE) instanceof DigestResponse.Found found) {
        return found;
      }
    }
    return head(engineSettings, hub, image, credentials);
  }

  /** Tries each of the registry's URLs, because an insecure one may use HTTP or HTTPS. */
  private DigestResponse tryEachUrl(
      EngineSettings engineSettings, ImageTag image, Login credentials)
      throws InterruptedException {
    StringJoiner reasons =
        new StringJoiner("; ").setEmptyValue(image.registry() + " is no valid host for a URL");
    for (URI base : engineSettings.candidateUrls(image.registry())) {
      DigestResponse response = head(engineSettings, base, image, credentials);
      if (!(response instanceof DigestResponse.NeedsEngine(String reason))) {
        return response;
      }
      reasons.add(reason);
    }
    return new DigestResponse.NeedsEngine(reasons.toString());
  }

  private DigestResponse head(
      EngineSettings engineSettings, URI base, ImageTag image, Login credentials)
      throws InterruptedException {
    boolean insecure = engineSettings.isInsecure(base);
    try {
      HttpClient http =
          WebCalls.builder()
              .proxy(engineSettings.proxies())
              .sslContext(tls.context(base, insecure))
              .build();
      try {
        return new ManifestHead(new Redirects(http, insecure), base, image, credentials).send();
      } finally {
        http.shutdownNow();
      }
    } catch (IOException e) {
      LOG.debug("HEAD at {} failed", base, e);
      return new DigestResponse.NeedsEngine("HEAD at " + base + " failed: " + e.getMessage());
    }
  }

  private DigestResponse fetchViaEngine(String image, String login) throws InterruptedException {
    try {
      String digest = engine.fetchDigest(image, login);
      return ManifestHead.isDigest(digest)
          ? new DigestResponse.Found(digest)
          : new DigestResponse.Failed("its answer is no digest");
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      if (message.contains("toomanyrequests") || message.contains("Too Many Requests")) {
        return new DigestResponse.Throttled(message, Duration.ZERO);
      }
      return PullFailure.ofEngineError(message).mayBeAuthError()
          ? new DigestResponse.Refused(message)
          : new DigestResponse.Failed(message);
    }
  }

  /** Returns the engine's settings; the last known ones while the engine does not respond. */
  private EngineSettings settings() throws InterruptedException {
    settingsLock.lockInterruptibly();
    try {
      if (System.nanoTime() - settingsExpiryNanos >= 0) {
        try {
          settings = EngineSettings.of(engine.info());
        } catch (IOException e) {
          LOG.debug("the engine does not tell its settings for registries", e);
        }
        settingsExpiryNanos = System.nanoTime() + SETTINGS_TTL.toNanos();
      }
      return settings;
    } finally {
      settingsLock.unlock();
    }
  }
}
