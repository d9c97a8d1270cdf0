package io.skep.automation.registry;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.json.PlainJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A Docker Engine's settings for reaching registries.
 *
 * @param mirrors the mirrors of Docker Hub
 * @param secure for each configured registry (host and port), whether it requires verified TLS
 * @param insecureRanges the subnets in which all other registries are insecure
 */
record EngineSettings(
    List<URI> mirrors, Map<String, Boolean> secure, List<String> insecureRanges, Proxies proxies) {
  static final EngineSettings DEFAULT =
      new EngineSettings(
          List.of(), Map.of(), List.of("127.0.0.0/8", "::1/128"), new Proxies("", "", ""));

  /** Parses the response of the engine's {@code /info}. */
  static EngineSettings of(byte[] json) throws IOException {
    JsonNode info = PlainJson.MAPPER.readTree(json);
    JsonNode config = info.path("RegistryConfig");
    Map<String, Boolean> secure = new HashMap<>();
    config
        .path("IndexConfigs")
        .properties()
        .forEach(each -> secure.put(each.getKey(), each.getValue().path("Secure").asBoolean(true)));
    return new EngineSettings(
        texts(config.path("Mirrors"))
            .flatMap(mirror -> parseUrl(mirror.replaceFirst("/+$", "")).stream())
            .toList(),
        Map.copyOf(secure),
        config.has("InsecureRegistryCIDRs")
            ? texts(config.path("InsecureRegistryCIDRs")).toList()
            : DEFAULT.insecureRanges,
        new Proxies(
            info.path("HttpProxy").asText(""),
            info.path("HttpsProxy").asText(""),
            info.path("NoProxy").asText("")));
  }

  private static Stream<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText);
  }

  static Optional<URI> parseUrl(String text) {
    try {
      return Optional.of(new URI(text)).filter(uri -> uri.getHost() != null);
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  /** Returns the URLs to try, in order. HTTP is first on loopback, where it is common and safe. */
  List<URI> candidateUrls(String registry) {
    URI secured = parseUrl("https://" + registry).orElse(null);
    if (secured == null || !isInsecure(secured)) {
      return secured == null ? List.of() : List.of(secured);
    }
    URI plain = URI.create("http://" + registry);
    return Hosts.isLoopback(plain.getHost()) ? List.of(plain, secured) : List.of(secured, plain);
  }

  /** Whether the registry may use plain HTTP or any certificate. May query DNS. */
  boolean isInsecure(URI registry) {
    Boolean configured = secure.get(registry.getRawAuthority());
    if (configured != null) {
      return !configured;
    }
    try {
      return Stream.of(InetAddress.getAllByName(registry.getHost()))
          .anyMatch(
              address -> insecureRanges.stream().anyMatch(it -> Hosts.isInRange(address, it)));
    } catch (UnknownHostException unresolved) {
      return false;
    }
  }
}
