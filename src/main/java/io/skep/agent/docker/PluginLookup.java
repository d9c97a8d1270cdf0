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
 * among legacy plugins, by their socket or their spec file.
 *
 * @param root the root of the host's file system
 */
record PluginLookup(Supplier<List<EnginePlugin>> installed, Path root) {
  private static final String PROVIDER = "docker.secretprovider/1.0";
  private static final String SOCKETS = "run/docker/plugins";
  private static final List<String> SPECS = List.of("etc/docker/plugins", "usr/lib/docker/plugins");

  /** Matches names that cannot escape the plugin directories. */
  private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]{0,200}");

  /** A plugin's address. A legacy plugin is unmanaged, so it must be asked what it implements. */
  record Found(URI address, boolean legacy) {}

  Found secretProvider(String name) throws PluginException {
    EnginePlugin managed = managed(name).orElse(null);
    if (managed == null) {
      return new Found(legacy(name), true);
    }
    if (!managed.types().contains(PROVIDER)) {
      throw new PluginException("is no secret provider (expected: the type " + PROVIDER + ")");
    }
    if (!managed.enabled()) {
      throw new PluginException(Failure.DISABLED.words());
    }
    return new Found(unix(root.resolve(managed.socket().toString().substring(1))), false);
  }

  private Optional<EnginePlugin> managed(String name) throws PluginException {
    try {
      return installed.get().stream()
          .filter(each -> each.isNamed(name) || each.id().equals(name))
          .findFirst();
    } catch (EngineException e) {
      throw new PluginException("cannot be looked up on the leader: " + e.words());
    }
  }

  private URI legacy(String name) throws PluginException {
    if (FILE_NAME.matcher(name).matches()) {
      Optional<Path> socket = file(SOCKETS, name, ".sock");
      if (socket.isPresent()) {
        return unix(socket.get());
      }
      for (String folder : SPECS) {
        Optional<Path> spec = file(folder, name, ".spec").or(() -> file(folder, name, ".json"));
        if (spec.isPresent()) {
          return addressIn(spec.get());
        }
      }
    }
    throw new PluginException(Failure.MISSING.words());
  }

  private Optional<Path> file(String folder, String name, String ending) {
    Path place = root.resolve(folder);
    return Optional.of(place.resolve(name + ending))
        .filter(Files::exists)
        .or(() -> Optional.of(place.resolve(name).resolve(name + ending)).filter(Files::exists));
  }

  private static URI addressIn(Path spec) throws PluginException {
    try {
      String text = Files.readString(spec).strip();
      boolean secured = false;
      if (spec.toString().endsWith(".json")) {
        JsonNode json = EngineApi.JSON.readTree(text);
        text = json.path("Addr").asText();
        secured = json.hasNonNull("TLSConfig");
      }
      URI address = new URI(text.replaceFirst("^http://", "tcp://"));
      if ("unix".equals(address.getScheme()) && address.getPath() != null) {
        return address;
      }
      if ("tcp".equals(address.getScheme()) && address.getPort() > 0 && !secured) {
        return address;
      }
    } catch (IOException | URISyntaxException e) {
      // Falls through to the error below.
    }
    throw new PluginException(
        "has no usable address in %s (expected: unix://PATH, or tcp://HOST:PORT without TLS)"
            .formatted(spec));
  }

  private static URI unix(Path socket) {
    return URI.create("unix://" + socket.toUri().getRawPath());
  }
}
