package io.skep.automation.registry;

import io.skep.automation.DigestAnswer;
import io.skep.automation.DigestQuestion;
import io.skep.automation.runtime.DigestSource;
import io.skep.model.image.PullFailure;
import io.skep.protocol.login.Login;
import io.skep.protocol.login.NodeLogins;
import io.skep.protocol.web.WebCalls;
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
 * Connects as Docker Engine would: through its mirrors and proxies, and with its certificates.
 */
public final class Registries implements DigestSource {
  private static final Logger LOG = LoggerFactory.getLogger(Registries.class);
  private static final URI DOCKER_HUB = URI.create("https://registry-1.docker.io");
  private static final Path CERTIFICATES = Path.of("/etc/docker/certs.d");

  /** The engine's settings are cached, because it starts several processes for {@code /info}. */
  private static final Duration SETTINGS_LAST = Duration.ofMinutes(1);

  private final RegistryEngine engine;
  private final NodeLogins logins;
  private final RegistryTls tls;
  private final URI hub;
  private final ReentrantLock reading = new ReentrantLock();
  private EngineSettings settings = EngineSettings.DEFAULT;
  private long settingsEnd = System.nanoTime();

  public Registries(RegistryEngine engine, NodeLogins logins) {
    this(engine, logins, CERTIFICATES, DOCKER_HUB);
  }

  Registries(RegistryEngine engine, NodeLogins logins, Path certificates, URI hub) {
    this.logins = logins;
    this.engine = engine;
    this.tls = new RegistryTls(certificates);
    this.hub = hub;
  }

  @Override
  public DigestAnswer digest(DigestQuestion question) throws InterruptedException {
    String image = question.image();
    NodeLogins.Tried<DigestAnswer> tried =
        logins.trying(
            image,
            question.credentials(),
            login ->
                question.viaEngine()
                    ? fetch(image, login)
                    : head(ImageTag.of(image), Login.of(login)),
            DigestAnswer.Refused.class::isInstance);
    return tried.result() instanceof DigestAnswer.Refused(String reason)
        ? new DigestAnswer.Refused(reason + tried.remark())
        : tried.result();
  }

  private DigestAnswer head(ImageTag image, Login credentials) throws InterruptedException {
    EngineSettings known = settings();
    if (!image.registry().isEmpty()) {
      return atFirstThatWorks(known, image, credentials);
    }
    for (URI mirror : known.mirrors()) {
      // Send no credentials to a mirror, because they are for Docker Hub only.
      if (head(known, mirror, image, Login.NONE) instanceof DigestAnswer.Found found) {
        return found;
      }
    }
    return head(known, hub, image, credentials);
  }

  /** Tries each of the registry's URLs, because an insecure one may use HTTP or HTTPS. */
  private DigestAnswer atFirstThatWorks(EngineSettings known, ImageTag image, Login credentials)
      throws InterruptedException {
    StringJoiner reasons =
        new StringJoiner("; ").setEmptyValue(image.registry() + " is no valid host for a URL");
    for (URI base : known.addresses(image.registry())) {
      DigestAnswer answer = head(known, base, image, credentials);
      if (!(answer instanceof DigestAnswer.NeedsEngine(String reason))) {
        return answer;
      }
      reasons.add(reason);
    }
    return new DigestAnswer.NeedsEngine(reasons.toString());
  }

  private DigestAnswer head(EngineSettings known, URI base, ImageTag image, Login credentials)
      throws InterruptedException {
    boolean insecure = known.isInsecure(base);
    try {
      HttpClient http =
          WebCalls.builder().proxy(known.proxies()).sslContext(tls.context(base, insecure)).build();
      try {
        return new ManifestHead(new Redirects(http, insecure), base, image, credentials).ask();
      } finally {
        http.shutdownNow();
      }
    } catch (IOException e) {
      LOG.debug("HEAD at {} failed", base, e);
      return new DigestAnswer.NeedsEngine("HEAD at " + base + " failed: " + e.getMessage());
    }
  }

  private DigestAnswer fetch(String image, String login) throws InterruptedException {
    try {
      String digest = engine.fetchDigest(image, login);
      return ManifestHead.isDigest(digest)
          ? new DigestAnswer.Found(digest)
          : new DigestAnswer.Failed("its answer is no digest");
    } catch (IOException e) {
      String words = String.valueOf(e.getMessage());
      if (words.contains("toomanyrequests") || words.contains("Too Many Requests")) {
        return new DigestAnswer.Throttled(words, Duration.ZERO);
      }
      return PullFailure.ofAnswer(words).mayBeLogin()
          ? new DigestAnswer.Refused(words)
          : new DigestAnswer.Failed(words);
    }
  }

  /** Returns the engine's settings; the last known ones while the engine does not respond. */
  private EngineSettings settings() throws InterruptedException {
    reading.lockInterruptibly();
    try {
      if (System.nanoTime() - settingsEnd >= 0) {
        try {
          settings = EngineSettings.of(engine.info());
        } catch (IOException e) {
          LOG.debug("the engine does not tell its settings for registries", e);
        }
        settingsEnd = System.nanoTime() + SETTINGS_LAST.toNanos();
      }
      return settings;
    } finally {
      reading.unlock();
    }
  }
}
