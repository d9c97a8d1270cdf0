package io.skep.compose;

import io.skep.model.Feature;
import io.skep.model.Spelling;
import io.skep.model.display.PlainText;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.TraefikRouters;
import java.net.IDN;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts a service's {@code x-skep-https} key into Traefik labels and the proxy's network. */
final class Https {
  private static final int MAX_DOMAINS_PER_SERVICE = 100;
  private static final int MAX_DOMAIN_LENGTH = 253;
  private static final int MAX_PORT = 65_535;
  private static final String EXPECTED = "DOMAIN:PORT, such as shop.example.com:8000";
  private static final Pattern ENTRY = Pattern.compile("([^:/]+):(\\d{1,5})");

  private final Project project;
  private final Map<String, String> serviceByDomain = new HashMap<>();

  Https(Project project) {
    this.project = project;
  }

  /**
   * Adds the labels for a service's domains, and returns its networks plus the proxy's. The service
   * gets no alias in that shared network, so that a short name such as {@code web} never resolves
   * to another stack's service. Errors go to {@code Value.refuse}, which takes what was expected.
   */
  List<NetworkAttachment> read(
      Value service, Map<String, String> labels, List<NetworkAttachment> networks) {
    service.keys().stream()
        .filter(name -> name.startsWith("x-") && !name.equals(TraefikRouters.COMPOSE_KEY))
        .filter(name -> Spelling.suggest(name, Set.of(TraefikRouters.COMPOSE_KEY)).isPresent())
        .forEach(
            name -> service.get(name).ignore("did you mean " + TraefikRouters.COMPOSE_KEY + "?"));
    if (!service.has(TraefikRouters.COMPOSE_KEY)) {
      return networks;
    }
    Value key = service.get(TraefikRouters.COMPOSE_KEY);
    List<String> entries =
        (key.isList() ? key.texts() : List.of(key.text()))
            .stream()
                .flatMap(text -> Stream.of(text.split("[,\\s]+")))
                .filter(entry -> !entry.isEmpty())
                .toList();
    if (entries.isEmpty() || entries.size() > MAX_DOMAINS_PER_SERVICE) {
      key.refuse(EXPECTED + ", or a list of up to " + MAX_DOMAINS_PER_SERVICE);
      return networks;
    }
    boolean hasVirtualIp = !service.get("deploy").get("endpoint_mode").text().equals("dnsrr");
    entries.forEach(entry -> addLabels(service, entry, hasVirtualIp, labels));
    if (networks.stream().anyMatch(each -> TraefikRouters.PROXY_NETWORK.equals(each.target()))) {
      return networks;
    }
    requireProxy(service, key);
    return Stream.concat(
            networks.stream(),
            Stream.of(new NetworkAttachment(TraefikRouters.PROXY_NETWORK, null, null)))
        .sorted(Comparator.comparing(NetworkAttachment::target))
        .toList();
  }

  private void addLabels(
      Value service, String entry, boolean hasVirtualIp, Map<String, String> labels) {
    Value key = service.get(TraefikRouters.COMPOSE_KEY);
    Matcher parts = ENTRY.matcher(entry);
    String domain = parts.matches() ? domain(parts.group(1)) : "";
    int port = domain.isEmpty() ? 0 : Integer.parseInt(parts.group(2));
    if (port < 1 || port > MAX_PORT) {
      key.refuse(PlainText.quoted(entry), EXPECTED + ", with the port of the container");
      return;
    }
    String owner = serviceByDomain.putIfAbsent(domain, service.key());
    if (owner != null) {
      key.refuse(domain + " is also named by the service " + owner, "each domain once");
    }
    TraefikRouters.labels(domain, port, hasVirtualIp).forEach(labels::putIfAbsent);
  }

  /** Returns the domain in lower-case ASCII; empty for a wildcard, IP address or other text. */
  private static String domain(String text) {
    try {
      String name =
          IDN.toASCII(text.replaceFirst("\\.$", ""), IDN.USE_STD3_ASCII_RULES)
              .toLowerCase(Locale.ROOT);
      return name.length() <= MAX_DOMAIN_LENGTH && name.matches(".+\\.[a-z][^.]*") ? name : "";
    } catch (IllegalArgumentException notADomain) {
      return "";
    }
  }

  private void requireProxy(Value service, Value key) {
    SwarmFacts swarm = project.deployed().swarm();
    if (!swarm.features().test(Feature.HTTPS_KEY)) {
      key.refuse("an upgraded swarm; " + Feature.HTTPS_KEY.unsupportedRejection().message());
    } else if (!service.get("network_mode").isBlank()) {
      key.refuse("no network_mode beside it, as the proxy reaches the service in its network");
    } else if (!swarm.hasNetwork().test(TraefikRouters.PROXY_NETWORK)
        && project.model().get("networks").entries().stream()
            .noneMatch(each -> each.get("name").text().equals(TraefikRouters.PROXY_NETWORK))) {
      key.refuse(
          "the swarm has no proxy", "one in the network proxy; skep setup --email ADDRESS adds it");
    }
  }
}
