package io.skep.model;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys that Skep stores in the driver options of a container's network endpoint. */
public final class EndpointOptions {
  /** Marks an endpoint that the node has added for the container's outbound traffic. */
  public static final String GATEWAY = "io.skep.gateway";

  /** The DNS aliases of a standalone container (not a task) in an overlay network. */
  public static final String ALIASES = "io.skep.aliases";

  private EndpointOptions() {}

  public static String joinAliases(List<String> aliases) {
    return aliases.stream()
        .map(alias -> URLEncoder.encode(alias, StandardCharsets.UTF_8))
        .collect(Collectors.joining(","));
  }

  public static List<String> splitAliases(String joined) {
    return Stream.of(joined.split(","))
        .map(alias -> URLDecoder.decode(alias, StandardCharsets.UTF_8))
        .toList();
  }
}
