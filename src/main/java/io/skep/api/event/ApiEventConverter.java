package io.skep.api.event;

import io.skep.api.resource.ObjectLookup;
import io.skep.entity.config.ConfigEvent;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.EmptiedEvent;
import io.skep.model.EventPlace;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Derives Swarm's API events from the events of the log, by comparing each object before and after
 * the change. Keeps its own view (copy of the swarm's state) for this, without tasks, because Swarm
 * has no events for them.
 */
final class ApiEventConverter {
  private SwarmView view;

  ApiEventConverter(SwarmView start) {
    this.view = start;
  }

  /** Applies the next logged event, and returns the API event for it, if there is one. */
  Optional<SwarmEvent> next(LoggedEvent logged) {
    SwarmView before = view;
    Object event = logged.recorded().event();
    // Retention has removed this event's content, or the earlier events of its object (DETACHED).
    if (event instanceof EmptiedEvent
        || logged.isArchivePlaceholder()
        || logged.place() == EventPlace.DETACHED) {
      view = view.apply(logged);
      return Optional.empty();
    }
    return switch (logged.kind()) {
      case SERVICE -> {
        view = view.apply(logged);
        yield Optional.of(serviceEvent(before, logged, (ServiceEvent) event));
      }
      case NODE -> {
        view = view.apply(logged);
        yield changesOnlyRoutes(before, logged)
            ? Optional.empty()
            : Optional.of(nodeEvent(before, logged, (NodeEvent) event));
      }
      case SECRET -> {
        view = view.apply(logged);
        yield Optional.of(nameOnlyEvent(before, logged, action((SecretEvent) event)));
      }
      case CONFIG -> {
        view = view.apply(logged);
        yield Optional.of(nameOnlyEvent(before, logged, action((ConfigEvent) event)));
      }
      case NETWORK -> {
        view = view.apply(logged);
        yield action((NetworkEvent) event).map(action -> nameOnlyEvent(before, logged, action));
      }
      case SWARM,
          TASK,
          VOLUME,
          SUBSCRIPTION,
          DEPLOYMENT,
          MOVE,
          DATA,
          REQUEST,
          REFUSAL,
          ACCESS,
          EXEC,
          HISTORY,
          TERM ->
          Optional.empty();
    };
  }

  /** Whether only the node's IP routes changed, which Docker's API does not show. */
  private static boolean changesOnlyRoutes(SwarmView before, LoggedEvent logged) {
    return logged.recorded().event() instanceof NodeEvent.NodeDescribed(var description)
        && description.differsOnlyInRoutes(
            before.node(new NodeId(logged.id())).map(it -> it.value().description()).orElse(null));
  }

  private static String action(SecretEvent event) {
    return switch (event) {
      case SecretEvent.SecretCreated created -> "create";
      case SecretEvent.SecretUpdated updated -> "update";
      case SecretEvent.SecretRemoved removed -> "remove";
    };
  }

  private static String action(ConfigEvent event) {
    return switch (event) {
      case ConfigEvent.ConfigCreated created -> "create";
      case ConfigEvent.ConfigUpdated updated -> "update";
      case ConfigEvent.ConfigRemoved removed -> "remove";
    };
  }

  private static Optional<String> action(NetworkEvent event) {
    return switch (event) {
      case NetworkEvent.NetworkCreated created -> Optional.of("create");
      case NetworkEvent.ContainerAttached joined -> Optional.of("connect");
      case NetworkEvent.ContainerObserved seen -> Optional.empty();
      case NetworkEvent.ContainerDetached left -> Optional.of("disconnect");
      case NetworkEvent.NetworkRemoved removed -> Optional.of("remove");
    };
  }

  /** For secrets, configs and networks, Swarm's events contain only the name. */
  private SwarmEvent nameOnlyEvent(SwarmView before, LoggedEvent logged, String action) {
    String name = name(view, logged).or(() -> name(before, logged)).orElse("");
    return event(logged.kind().toString(), action, logged, Map.of("name", name));
  }

  private static Optional<String> name(SwarmView view, LoggedEvent logged) {
    return view.shared().nameOf(logged.kind(), logged.id());
  }

  private SwarmEvent serviceEvent(SwarmView before, LoggedEvent logged, ServiceEvent event) {
    ServiceId id = new ServiceId(logged.id());
    Service old = before.service(id).map(Versioned::value).orElse(null);
    Service current = view.service(id).map(Versioned::value).orElse(null);
    Map<String, String> attributes = new HashMap<>();
    Service named = current == null ? old : current;
    attributes.put("name", named == null ? "" : named.name());
    if (old != null && current != null) {
      putChange(attributes, "replicas", replicas(old), replicas(current));
      putChange(attributes, "image", image(old), image(current));
      putChange(attributes, "updatestate", updateState(old), updateState(current));
    }
    String action =
        switch (event) {
          case ServiceEvent.ServiceCreated created -> "create";
          case ServiceEvent.ServiceRemoved removed -> "remove";
          case ServiceEvent.ServiceUpdated updated -> "update";
          case ServiceEvent.ServiceRolledBack back -> "update";
          case ServiceEvent.CanariesPromoted promoted -> "update";
          case ServiceEvent.UpdateStatusChanged changed -> "update";
        };
    return event("service", action, logged, attributes);
  }

  private SwarmEvent nodeEvent(SwarmView before, LoggedEvent logged, NodeEvent event) {
    NodeId id = new NodeId(logged.id());
    Node old = before.node(id).map(Versioned::value).orElse(null);
    Node current = view.node(id).map(Versioned::value).orElse(null);
    Map<String, String> attributes = new HashMap<>();
    Node named = current == null ? old : current;
    attributes.put("name", named == null ? "" : ObjectLookup.hostname(named));
    if (old != null && current != null) {
      putChange(attributes, "state", old.status().state(), current.status().state());
      putChange(
          attributes, "availability", old.spec().availability(), current.spec().availability());
      putChange(attributes, "role", old.spec().role(), current.spec().role());
      putManagerChanges(attributes, old.managerStatus(), current.managerStatus());
    }
    String action =
        switch (event) {
          case NodeEvent.NodeJoined joined -> "create";
          case NodeEvent.NodeRemoved removed -> "remove";
          case NodeEvent.NodeDescribed described -> "update";
          case NodeEvent.NodeStatusChanged changed -> "update";
          case NodeEvent.ManagerStatusChanged changed -> "update";
          case NodeEvent.NodeUpdated updated -> "update";
          case NodeEvent.NetworksRepaired repaired -> "update";
          case NodeEvent.NodeConditionsChanged changed -> "update";
        };
    return event("node", action, logged, attributes);
  }

  private static void putManagerChanges(
      Map<String, String> attributes,
      @Nullable ManagerStatus old,
      @Nullable ManagerStatus current) {
    if (current == null) {
      return;
    }
    putChange(
        attributes,
        "leader",
        Boolean.toString(old != null && old.leader()),
        Boolean.toString(current.leader()));
    putChange(
        attributes,
        "reachability",
        old == null ? null : old.reachability(),
        current.reachability());
  }

  private static void putChange(
      Map<String, String> attributes, String name, @Nullable String old, @Nullable String current) {
    if (current == null || Objects.equals(old, current)) {
      return;
    }
    attributes.put(name + ".new", current);
    if (old != null) {
      attributes.put(name + ".old", old);
    }
  }

  private static @Nullable String replicas(Service service) {
    ServiceMode mode = service.spec().mode();
    Long replicas = mode == null || mode.replicated() == null ? null : mode.replicated().replicas();
    return replicas == null ? null : replicas.toString();
  }

  private static @Nullable String image(Service service) {
    TaskSpec task = service.spec().taskTemplate();
    ContainerSpec container = task == null ? null : task.containerSpec();
    return container == null ? null : container.image();
  }

  private static @Nullable String updateState(Service service) {
    return service.updateStatus() == null ? null : service.updateStatus().state();
  }

  private static SwarmEvent event(
      String type, String action, LoggedEvent logged, Map<String, String> attributes) {
    return new SwarmEvent(
        type, action, logged.id(), attributes, logged.recorded().meta().time(), logged);
  }
}
