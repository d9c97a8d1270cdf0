package io.skep.compose;

import io.skep.model.spec.DataHosts;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Pins services to one node if they rely on Compose's single host: those that share namespaces or
 * volumes, and those with a fixed address or a host-local network.
 */
final class HostPinning {
  private static final String HOSTNAME_CONSTRAINT = "node.hostname==";

  private final Project project;
  private final Value services; // the "services" node of the Compose file
  // By service key, the services that must share its node; absent if it needs no pinning.
  private final Map<String, Set<String>> groups = new HashMap<>();

  HostPinning(Project project, Networks networks) {
    this.project = project;
    this.services = project.model().get("services");
    for (Value service : services.entries()) {
      if (networks.isTiedToHost(service)) {
        mergeGroups(service.key(), service.key());
      }
      for (SharedNamespaces.Reference each : new SharedNamespaces(project).references(service)) {
        mergeGroups(service.key(), services.has(each.service()) ? each.service() : service.key());
      }
    }
  }

  private void mergeGroups(String one, String other) {
    Set<String> group = groups.computeIfAbsent(one, key -> new TreeSet<>(Set.of(key)));
    Set<String> joining = groups.getOrDefault(other, Set.of(other));
    if (!group.contains(other)) {
      group.addAll(joining);
      joining.forEach(key -> groups.put(key, group));
    }
  }

  /** Returns a service's placement constraints. A group with a global service is not pinned. */
  List<String> constraints(Value service) {
    List<String> all = new ArrayList<>(declaredConstraints(service.key()).toList());
    Set<String> group = groups.get(service.key());
    // Warn that Traefik's Docker provider sees only the containers of its own node.
    if (project.isCompose()
        && project.deployed().swarm().hosts().size() > 1
        && group == null
        && all.isEmpty()
        && service.get("labels").mapping().keySet().stream()
            .anyMatch(it -> it.startsWith("traefik."))) {
      service.get("labels").report(KnownDifference.TRAEFIK_ON_SEVERAL_NODES);
    }
    if (group == null
        || all.stream().anyMatch(HostPinning::namesNode)
        || group.stream()
            .anyMatch(
                key -> services.get(key).get("deploy").get("mode").text().startsWith("global"))) {
      return all;
    }
    Optional<String> explicitPin =
        group.stream()
            .flatMap(this::declaredConstraints)
            .filter(HostPinning::namesNode)
            .findFirst();
    explicitPin.or(() -> chooseHost(group).map(HOSTNAME_CONSTRAINT::concat)).ifPresent(all::add);
    if (explicitPin.isEmpty() && project.deployed().swarm().hosts().size() > 1) {
      service.warn(
          "needs one host, and stays on %s; the label %s chooses another"
              .formatted(chooseHost(group).orElse(""), DataHosts.LABEL));
    }
    return all;
  }

  private Stream<String> declaredConstraints(String key) {
    return services.get(key).get("deploy").get("placement").get("constraints").texts().stream();
  }

  private static boolean namesNode(String constraint) {
    return constraint.matches("\\s*node\\.(id|hostname)\\s*==.*");
  }

  /** Prefers the host that a label names, then the group's current one, which has its data. */
  private Optional<String> chooseHost(Set<String> group) {
    SwarmFacts swarm = project.deployed().swarm();
    List<String> names = group.stream().map(project::serviceName).toList();
    return Stream.of(
            group.stream().flatMap(this::hostFromLabel),
            names.stream().flatMap(this::pinnedHosts),
            names.stream().flatMap(name -> Stream.ofNullable(swarm.hostOf().get(name))),
            swarm.hosts().stream())
        .flatMap(hosts -> hosts)
        .filter(swarm.hosts()::contains)
        .findFirst();
  }

  private Stream<String> hostFromLabel(String key) {
    return Stream.ofNullable(
        services.get(key).get("deploy").get("labels").mapping().get(DataHosts.LABEL));
  }

  private Stream<String> pinnedHosts(String name) {
    return Optional.ofNullable(project.deployed().services().get(name))
        .map(ServiceSpec::taskTemplate)
        .map(TaskSpec::placement)
        .map(Placement::constraints)
        .orElse(List.of())
        .stream()
        .filter(constraint -> constraint.startsWith(HOSTNAME_CONSTRAINT))
        .map(constraint -> constraint.substring(HOSTNAME_CONSTRAINT.length()));
  }
}
