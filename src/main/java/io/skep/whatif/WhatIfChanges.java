package io.skep.whatif;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.entity.node.NodeEvent.NodeRemoved;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRemoved;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.service.ServiceEvent.UpdateStatusChanged;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Resources;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The hypothetical changes that a what-if replay applies at the start of the recorded history. A
 * removed node does not join later. Services are updated to, or created with, the {@code specs};
 * later updates by users are skipped, and those by automation are applied on top.
 */
public record WhatIfChanges(
    Set<NodeId> removedNodes, List<NewNodes> addedNodes, Map<ServiceId, ServiceSpec> specs) {
  public static final WhatIfChanges NONE = new WhatIfChanges(Set.of(), List.of(), Map.of());

  /** Sorts the collections, so that the replay is deterministic. */
  public WhatIfChanges {
    removedNodes = new TreeSet<>(removedNodes);
    addedNodes = List.copyOf(addedNodes);
    specs = new TreeMap<>(specs);
  }

  /** Identical nodes of this size, with an existing node's platform and plugins, and no labels. */
  public record NewNodes(int count, long nanoCpus, long memoryBytes) {}

  public boolean isEmpty() {
    return removedNodes.isEmpty() && addedNodes.isEmpty() && specs.isEmpty();
  }

  /** Returns the replay's input: the events for these changes, then the adjusted recorded ones. */
  List<ReplayInput> applyTo(SwarmView view, Instant start, List<ReplayInput> recorded) {
    Meta meta =
        new Meta(start, Principal.system("what-if"), Cause.command("what-if", "a question"));
    List<ReplayInput> all = new ArrayList<>();
    removedNodes.stream()
        .filter(view.nodes()::containsKey)
        .forEach(id -> all.add(event(EntityKind.NODE, id.value(), new NodeRemoved(), meta)));
    joinEvents(view).forEach((id, node) -> all.add(event(EntityKind.NODE, id.value(), node, meta)));
    specs.forEach(
        (id, spec) -> {
          Versioned<Service> existing = view.services().get(id);
          if (existing != null) {
            // an autoscaled service keeps its replica count
            ServiceSpec initial = ReplayedAutomation.withReplicasOf(spec, existing.value().spec());
            all.add(event(EntityKind.SERVICE, id.value(), new ServiceUpdated(initial), meta));
          }
        });
    recorded.stream().map(this::adjust).filter(input -> input != null).forEach(all::add);
    return all;
  }

  private static ReplayInput event(EntityKind kind, String id, Object event, Meta meta) {
    return new ReplayInput(
        new LoggedEvent(0, kind.persistenceId(id), new Recorded<>(meta, event)), null);
  }

  private Map<NodeId, NodeJoined> joinEvents(SwarmView view) {
    IdSource ids = new IdSource(new SplittableRandom(~view.index()));
    NodeDescription template =
        view.nodes().entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .map(Versioned::value)
            .filter(Node::isReady)
            .map(Node::description)
            .filter(description -> description != null)
            .findFirst()
            .orElse(null);
    Map<NodeId, NodeJoined> nodes = new TreeMap<>();
    for (NewNodes size : addedNodes) {
      for (int i = 0; i < size.count(); i++) {
        nodes.put(
            new NodeId(ids.next()),
            new NodeJoined(
                new NodeSpec(null, Map.of(), "worker", "active"),
                description("new-" + (nodes.size() + 1), size, template),
                new NodeStatus(NodeState.READY, null, null),
                null));
      }
    }
    return nodes;
  }

  private static NodeDescription description(
      String hostname, NewNodes size, @Nullable NodeDescription template) {
    EngineDescription engine = template == null ? null : template.engine();
    return new NodeDescription(
            hostname,
            template == null ? null : template.platform(),
            new Resources(size.nanoCpus(), size.memoryBytes(), null),
            engine == null
                ? null
                : new EngineDescription(engine.engineVersion(), Map.of(), engine.plugins()),
            null)
        .withDrivers(template == null ? List.of() : template.csiInfo());
  }

  /** Adjusts a recorded event to these changes; returns null to drop it. */
  private @Nullable ReplayInput adjust(ReplayInput input) {
    LoggedEvent event = input.event();
    if (event.kind() == EntityKind.NODE && removedNodes.contains(new NodeId(event.id()))) {
      return null;
    }
    ServiceSpec spec =
        event.kind() == EntityKind.SERVICE ? specs.get(new ServiceId(event.id())) : null;
    return spec == null
        ? input
        : switch ((ServiceEvent) event.recorded().event()) {
          case ServiceCreated created ->
              event(
                  EntityKind.SERVICE,
                  event.id(),
                  new ServiceCreated(ReplayedAutomation.withReplicasOf(spec, created.spec())),
                  event.recorded().meta());
          case ServiceRemoved removed -> input;
          case ServiceUpdated updated ->
              // Drop users' updates and the runs of scheduled jobs; keep other automatic updates.
              input.automationKind() == null || input.automationKind() == Automatic.Kind.RUN
                  ? null
                  : input;
          case ServiceRolledBack back -> null;
          case ServiceEvent.CanariesPromoted promoted -> input;
          case UpdateStatusChanged progress -> null;
        };
  }
}
