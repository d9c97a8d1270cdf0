package io.skep.compose;

import io.skep.model.display.PlainText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Computes the extra DNS aliases of Compose services: container names and link aliases. */
final class Aliases {
  private record Alias(String network, String name) {}

  private final Map<String, Map<String, Set<String>>> byService = new HashMap<>();
  private final Map<Alias, String> owners = new HashMap<>();

  Aliases(Project project) {
    // A Swarm stack file gets no such aliases. A Value is a node of the parsed file.
    if (!project.isCompose()) {
      return;
    }
    Value services = project.model().get("services");
    for (Value service : services.entries()) {
      for (String network : networks(service)) {
        owners.put(new Alias(network, service.key()), service.key());
        String container =
            service.get("container_name").textOr(project.stack() + "-" + service.key() + "-1");
        if (!container.equals(service.key())) {
          add(service.key(), new Alias(network, container));
        }
      }
      service.get("container_name").text(); // reports an error unless it is a string
      service.get("external_links").items().forEach(Aliases::checkExternalLink);
    }
    for (Value service : services.entries()) {
      service.get("links").items().forEach(link -> addLink(services, service, link));
    }
  }

  /** Returns a service's extra aliases in a network; both are named as in the Compose file. */
  List<String> of(String service, String network) {
    return List.copyOf(byService.getOrDefault(service, Map.of()).getOrDefault(network, Set.of()));
  }

  private void add(String service, Alias alias) {
    owners.putIfAbsent(alias, service);
    byService
        .computeIfAbsent(service, _ -> new HashMap<>())
        .computeIfAbsent(alias.network(), _ -> new LinkedHashSet<>())
        .add(alias.name());
  }

  /** Adds a link's alias, which must be unique in the network because all members see it. */
  private void addLink(Value services, Value service, Value link) {
    String[] parts = link.text().split(":", 2);
    if (!services.has(parts[0])) {
      link.refuse("a service of the stack, in an enabled profile"); // expected value
      return;
    }
    if (parts.length < 2 || parts[1].equals(parts[0])) {
      return;
    }
    List<String> shared = new ArrayList<>(networks(service));
    shared.retainAll(networks(services.get(parts[0])));
    for (String network : shared) {
      Alias alias = new Alias(network, parts[1]);
      String owner = owners.getOrDefault(alias, parts[0]);
      if (owner.equals(parts[0])) {
        add(parts[0], alias);
      } else {
        link.refuse("an alias that does not also stand for " + PlainText.quoted(owner));
      }
    }
  }

  private static void checkExternalLink(Value link) {
    String[] parts = link.text().split(":", 2);
    if (parts.length > 1 && !parts[1].equals(parts[0])) {
      link.refuse("no alias", KnownDifference.EXTERNAL_ALIAS);
    }
  }

  private static List<String> networks(Value service) {
    List<String> joined = service.get("networks").entries().stream().map(Value::key).toList();
    return joined.isEmpty() && service.get("network_mode").isBlank() ? List.of("default") : joined;
  }
}
