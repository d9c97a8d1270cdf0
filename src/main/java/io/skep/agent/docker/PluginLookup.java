package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EnginePlugin;
import io.skep.protocol.secret.SecretAnswer.Failure;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds a secret provider plugin the way the engine would: first among the managed plugins, then
 * among legacy plugins, by their socket or their spec file. {@code root} is the host's "/".
 */
record PluginLookup(Supplier<List<EnginePlugin>> installed, Path root) {
  private static final String SECRET_PROVIDER_TYPE = "docker.secretprovider/1.0";
  private static final String SOCKET_DIR = "run/docker/plugins";
  private static final List<String> SPEC_DIRS =
      List.of("etc/docker/plugins", "usr/lib/docker/plugins");

  /** Matches names that cannot escape the plugin directories. */
  private static final Pattern SAFE_NAME = Pattern.compile("\\w[\\w.-]{0,200}");

  /** A plugin's address. A legacy plugin is unmanaged, so it must be asked what it implements. */
  record PluginAddress(URI address, boolean legacy) {}

  PluginAddress secretProvider(String name) throws PluginException {
    EnginePlugin managed = findManaged(name).orElse(null);
    if (managed == null) {
      return new PluginAddress(findLegacy(name), true);
    }
    if (!managed.types().contains(SECRET_PROVIDER_TYPE)) {
      throw new PluginException(
          "is no secret provider (expected: the type " + SECRET_PROVIDER_TYPE + ")");
    }
    if (!managed.enabled()) {
      throw new PluginException(Failure.DISABLED.reason());
    }
    return new PluginAddress(
        unixUri(root.resolve(managed.socket().toString().substring(1))), false);
  }

  private Optional<EnginePlugin> findManaged(String name) throws PluginException {
    try {
      return installed.get().stream()
          .filter(each -> each.isNamed(name) || each.id().equals(name))
          .findFirst();
    } catch (EngineException e) {
      throw new PluginException("cannot be looked up on the leader: " + e.message());
    }
  }

  private URI findLegacy(String name) throws PluginException {
    if (SAFE_NAME.matcher(name).matches()) {
      Optional<Path> socket = findFile(SOCKET_DIR, name, ".sock");
      if (socket.isPresent()) {
        return unixUri(socket.get());
      }
      for (String directory : SPEC_DIRS) {
        Optional<Path> spec =
            findFile(directory, name, ".spec").or(() -> findFile(directory, name, ".json"));
        if (spec.isPresent()) {
          return addressIn(spec.get());
        }
      }
    }
    throw new PluginException(Failure.MISSING.reason());
  }

  private Optional<Path> findFile(String directory, String name, String extension) {
    Path base = root.resolve(directory);
    return Optional.of(base.resolve(name + extension))
        .filter(Files::exists)
        .or(() -> Optional.of(base.resolve(name).resolve(name + extension)).filter(Files::exists));
  }

  private static URI addressIn(Path spec) throws PluginException {
    try {
      String text = Files.readString(spec).strip();
      boolean usesTls = false;
      if (spec.toString().endsWith(".json")) {
        JsonNode json = EngineApi.JSON.readTree(text);
        text = json.path("Addr").asText();
        usesTls = json.hasNonNull("TLSConfig");
      }
      URI address = new URI(text.replaceFirst("^http://", "tcp://"));
      if ("unix".equals(address.getScheme()) && address.getPath() != null) {
        return address;
      }
      if ("tcp".equals(address.getScheme()) && address.getPort() > 0 && !usesTls) {
        return address;
      }
    } catch (IOException | URISyntaxException e) {
      // Falls through to the error below.
    }
    throw new PluginException(
        "has no usable address in %s (expected: unix://PATH, or tcp://HOST:PORT without TLS)"
            .formatted(spec));
  }

  private static URI unixUri(Path socket) {
    return URI.create("unix://" + socket.toUri().getRawPath());
  }
}
