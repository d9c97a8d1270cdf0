package io.skep.model.spec;

import io.skep.model.Immutable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes the labels by which the Traefik proxy routes a domain to a service. */
public final class TraefikRouters {
  /** The Compose file key under which a service lists its domains and ports. */
  public static final String KEY = "x-skep-https";

  /** The overlay network in which the proxy reaches services. */
  public static final String NETWORK = "proxy";

  private static final String ENABLE = "traefik.enable";
  private static final String GENERATED_PREFIX = "skep_";
  private static final Pattern RULE = Pattern.compile("traefik\\.http\\.routers\\.([^.]+)\\.rule");
  private static final Pattern HOST =
      Pattern.compile("(?<![!\\w])Host\\(\\s*[`\"]([A-Za-z0-9.-]{1,253})[`\"]\\s*\\)");

  /**
   * A domain in one of a service's router rules.
   *
   * @param matchesAllPaths whether the rule matches all requests for the domain, not only some
   *     paths
   * @param isGenerated whether Skep generated the rule from {@link #KEY}
   */
  public record Domain(String name, boolean matchesAllPaths, boolean isGenerated) {
    /**
     * Whether two services would compete for the domain. Two hand-written rules never do, because
     * their authors may have set priorities or entry points.
     */
    public boolean conflictsWith(Domain other) {
      return name.equals(other.name)
          && matchesAllPaths
          && other.matchesAllPaths
          && (isGenerated || other.isGenerated);
    }
  }

  private TraefikRouters() {}

  /** Returns the domains of a service, in the order of its labels. */
  public static List<Domain> domains(ServiceSpec spec) {
    if (spec.label(ENABLE).filter("true"::equalsIgnoreCase).isEmpty()) {
      return List.of();
    }
    List<Domain> domains = new ArrayList<>();
    Immutable.sortedOrEmpty(spec.labels())
        .forEach(
            (key, rule) -> {
              Matcher router = RULE.matcher(key);
              if (router.matches()) {
                boolean matchesAllPaths = HOST.matcher(rule).replaceAll("").matches("[\\s|()]*");
                boolean isGenerated = router.group(1).startsWith(GENERATED_PREFIX);
                HOST.matcher(rule)
                    .results()
                    .map(host -> host.group(1).toLowerCase(Locale.ROOT))
                    .forEach(name -> domains.add(new Domain(name, matchesAllPaths, isGenerated)));
              }
            });
    return domains;
  }

  /**
   * Returns the labels that route a domain to a port. Each domain gets its own router and
   * certificate, so that one with wrong DNS does not block the certificates of the others.
   *
   * @param hasVirtualIp whether the proxy can leave load balancing to the swarm
   */
  public static Map<String, String> labels(String domain, int port, boolean hasVirtualIp) {
    String name = GENERATED_PREFIX + domain.replace('.', '_');
    return Map.ofEntries(
        Map.entry(ENABLE, "true"),
        Map.entry("traefik.swarm.network", NETWORK),
        Map.entry("traefik.swarm.lbswarm", String.valueOf(hasVirtualIp)),
        Map.entry("traefik.http.routers." + name + ".rule", "Host(`" + domain + "`)"),
        Map.entry("traefik.http.routers." + name + ".service", name),
        Map.entry(
            "traefik.http.services." + name + ".loadbalancer.server.port", String.valueOf(port)));
  }
}
