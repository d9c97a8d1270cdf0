package io.skep.simulation;

import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.inventory.BoundPort;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.FoundContainer.Mounted;
import io.skep.model.inventory.Inventories;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.model.stack.ProjectOrigin;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.NodeChecks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** A {@link StackBench} whose hosts have volumes, directories, ports and other containers. */
final class ComposeBench {
  final StackBench stacks = new StackBench(new Random(1));
  final Map<String, Host> hosts = Map.of("n1", new Host(), "n2", new Host(), "n3", new Host());
  ProjectOrigin origin = new ProjectOrigin("s", "/srv/s", Set.of(), "");
  Set<NodeChecks.Hidden> hidden = Set.of();
  String format = "compose";
  boolean takesOver;
  InventoryQuery asked = InventoryQuery.ofVolumes(List.of());

  static final class Host {
    final List<Inventory.Volume> volumes = new ArrayList<>();
    final List<String> paths = new ArrayList<>();
    final List<FoundContainer> containers = new ArrayList<>();
    final List<BoundPort> listeners = new ArrayList<>();
    final List<String> networks = new ArrayList<>();
    final List<Inventory.Link> links = new ArrayList<>();
    final List<Inventory.OwnFiles> files = new ArrayList<>();
    boolean silent;
    boolean old;

    Host has(String source) {
      var _ =
          source.startsWith("/")
              ? paths.add(source)
              : volumes.add(new Inventory.Volume(source, false, ""));
      return this;
    }

    private Inventory answer(InventoryQuery query) {
      return new Inventory(
          volumes.stream().filter(it -> query.volumes().contains(it.name())).toList(),
          paths.stream().filter(query.paths()::contains).toList(),
          containers.stream()
              .filter(it -> query.matches(it) || query.services().contains(it.service()))
              .toList(),
          listeners.stream().filter(it -> query.ports().contains(it.port())).toList(),
          networks.stream().filter(query.networks()::contains).toList(),
          links.stream()
              .filter(it -> query.takeOver() || query.networks().contains(it.network()))
              .toList(),
          query.takeOver() ? files : List.of());
    }
  }

  ComposeBench() {
    var _ =
        stacks
            .swarm
            .users()
            .cluster(
                Administrator.initialization("swarm", Release.CURRENT.format()),
                stacks.swarm.user());
    stacks.moreVolumes = ", outer: {external: true}";
  }

  Host on(String name) {
    return hosts.get(name);
  }

  /**
   * Each mount is {@code SOURCE:TARGET}; without a project, the service is the container's name.
   */
  static FoundContainer container(String project, String service, String state, String... mounts) {
    String name = project.isEmpty() ? service : project + "-" + service + "-1";
    return new FoundContainer(
        "id-" + name,
        name,
        "web:0",
        state.startsWith("running"),
        state.replaceFirst(".* ", ""),
        project,
        project.isEmpty() ? "" : "/srv/s",
        project.isEmpty() ? "" : service,
        1,
        Stream.of(mounts)
            .map(it -> it.split(":", 2))
            .map(it -> new Mounted(it[0], it[1], true))
            .toList(),
        List.of());
  }

  Draft plan(String services) {
    return completed(stacks.draft(StackBench.USUAL.withFormat(format), "one", services));
  }

  Draft completed(Draft draft) {
    NodeChecks checks = new NodeChecks(draft, origin, takesOver, hidden);
    asked = checks.query();
    Map<NodeId, Inventory> found = new HashMap<>();
    Map<NodeId, String> silent = new HashMap<>();
    Set<NodeId> old = new HashSet<>();
    hosts.forEach(
        (name, host) -> {
          if (host.old) {
            old.add(stacks.node(name));
          } else if (host.silent) {
            silent.put(stacks.node(name), "it is down");
          } else {
            found.put(stacks.node(name), host.answer(asked));
          }
        });
    return checks.completeDraft(new Inventories(found, silent, old));
  }

  /** Returns the hosts of a service's tasks that are meant to run. */
  List<String> hostsOf(String service) {
    return stacks.swarm.view().tasksOf(stacks.id(service)).stream()
        .map(id -> stacks.swarm.view().task(id).orElseThrow().value())
        .filter(task -> task.isRunnable())
        .map(
            task ->
                stacks
                    .swarm
                    .view()
                    .node(task.nodeId())
                    .orElseThrow()
                    .value()
                    .description()
                    .hostname())
        .toList();
  }
}
