package io.skep.model;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What Skep notes among the driver options of a container's endpoint on an engine. */
public final class EndpointOptions {
  /** Marks an endpoint that the node has added as the container's way out. */
  public static final String GATEWAY = "io.skep.gateway";

  /** The aliases of a plain container in an overlay network. */
  public static final String ALIASES = "io.skep.aliases";

  private EndpointOptions() {}

  /** Returns the value of {@link #ALIASES}. */
  public static String joinAliases(List<String> aliases) {
    return aliases.stream()
        .map(alias -> URLEncoder.encode(alias, StandardCharsets.UTF_8))
        .collect(Collectors.joining(","));
  }

  /** Reads the value of {@link #ALIASES}. */
  public static List<String> splitAliases(String joined) {
    return Stream.of(joined.split(","))
        .map(alias -> URLDecoder.decode(alias, StandardCharsets.UTF_8))
        .toList();
  }
}
