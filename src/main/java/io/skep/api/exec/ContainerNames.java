package io.skep.api.exec;

import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.service.Service;
import io.skep.model.Immutable;
import io.skep.model.UrlText;
import io.skep.model.display.PlainText;
import io.skep.model.socket.HostContainer;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.ComposeStacks;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Resolves container names in requests to this node's API socket. Methods block. Only a manager has
 * a view (the swarm's state); a worker asks its Docker Engine.
 *
 * <p>A task's container also answers to its slot's name ({@code web.1}) and to its Compose name. A
 * plain (non-task) container of this host with such a name takes precedence, unless it is stopped
 * and a service has replaced it: then the name refers to it only for removal or renaming.
 */
public final class ContainerNames {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{12,64}");

  private final NodeEngines engines;
  private final LocalContainers local;

  /** A task's container; {@code otherHost} is its node's name, or empty on this node. */
  record ResolvedTask(String id, String name, String otherHost) {}

  public ContainerNames(NodeEngines engines) {
    this.engines = engines;
    this.local = new LocalContainers(engines.local());
  }

  public Optional<TaskContainer> task(SwarmView view, String nameOrId) {
    Optional<TaskContainer> named = TaskContainer.named(view, nameOrId, engines::isLocal);
    if (named.isPresent()) {
      return named.filter(
          it -> refersToTask(nameOrId, it.name(), isAmbiguous(view, nameOrId), false));
    }
    // An ID prefix counts unless the engine resolves it to another local container.
    return TaskContainer.withId(view, nameOrId, engines::isLocal)
        .filter(
            it ->
                nameOrId.equals(it.id())
                    || local.find(nameOrId).filter(other -> !other.id().equals(it.id())).isEmpty());
  }

  /** Compares names, because the engine would also match a name like {@code db} as an ID prefix. */
  private boolean namesPlainContainer(String nameOrId, String taskName, boolean removesOrRenames) {
    return !nameOrId.equals(taskName)
        && local
            .find(nameOrId)
            .filter(other -> other.name().equals(nameOrId) && other.service().isEmpty())
            .filter(
                other -> removesOrRenames || other.running() || replacingService(other).isEmpty())
            .isPresent();
  }

  /** Resolves a name to a task; empty for IDs and plain containers, which the engine resolves. */
  Optional<ResolvedTask> resolve(String nameOrId, boolean removesOrRenames) {
    SwarmView view = view().orElse(null);
    Optional<ResolvedTask> task =
        view != null
            ? TaskContainer.named(view, nameOrId, engines::isLocal).map(it -> resolve(view, it))
            : isWorker() && !ID.matcher(nameOrId).matches()
                ? local
                    .tasks()
                    .findByName(nameOrId)
                    .map(it -> new ResolvedTask(it.id(), it.name(), ""))
                : Optional.empty();
    return task.filter(
        it ->
            refersToTask(
                nameOrId,
                it.name(),
                view != null ? isAmbiguous(view, nameOrId) : local.tasks().isAmbiguous(nameOrId),
                removesOrRenames));
  }

  /** Whether the name refers to the task; throws 409 if several services have that name. */
  private boolean refersToTask(
      String nameOrId, String taskName, boolean isAmbiguous, boolean removesOrRenames) {
    if (namesPlainContainer(nameOrId, taskName, removesOrRenames)) {
      return false;
    }
    if (isAmbiguous) {
      throw new ApiException(
          409,
          "container name %s: several services have it (expected: a slot, such as STACK_SERVICE.1)"
              .formatted(PlainText.quoted(nameOrId)));
    }
    return true;
  }

  private static boolean isAmbiguous(SwarmView view, String nameOrId) {
    return new ComposeStacks(view).isNameAmbiguous(nameOrId);
  }

  private ResolvedTask resolve(SwarmView view, TaskContainer task) {
    String host =
        view.node(task.node())
            .map(node -> ObjectLookup.hostname(node.value()))
            .filter(name -> !name.isEmpty())
            .orElse(task.node().value());
    return new ResolvedTask(task.id(), task.name(), engines.isLocal(task.node()) ? "" : host);
  }

  /** Returns the service that has replaced a Compose container of this host. */
  Optional<String> replacingService(String nameOrId) {
    return view().isPresent() || isWorker()
        ? local.find(nameOrId).flatMap(this::replacingService)
        : Optional.empty();
  }

  private Optional<String> replacingService(HostContainer old) {
    return view()
        .map(view -> new ComposeStacks(view).replacingService(old))
        .orElseGet(
            () ->
                old.isFromComposeUp() && isWorker()
                    ? local.tasks().successorOf(old)
                    : Optional.empty());
  }

  /** Returns the service of a task's container if {@code skep stop} has stopped it. */
  Optional<String> stoppedService(String nameOrId) {
    return view()
        .flatMap(view -> task(view, nameOrId).flatMap(it -> view.service(it.task().serviceId())))
        .map(Versioned::value)
        .filter(Service::isStopped)
        .map(Service::name);
  }

  /**
   * Returns the ID of a stack's network if the engine still has a bridge of that name from the
   * Compose project that the stack replaced. Given the name, the engine would pick that bridge.
   */
  Optional<String> shadowedStackNetwork(String name) {
    return view().stream()
        .flatMap(view -> view.shared().networks().entrySet().stream())
        .filter(each -> each.getValue().value().name().equals(name))
        .filter(
            each -> {
              String stack =
                  Immutable.sortedOrEmpty(each.getValue().value().spec().labels())
                      .get(ServiceSpec.STACK_LABEL);
              return stack != null
                  && stack.equals(
                      local
                          .labelsAt("/networks/" + UrlText.encode(name))
                          .get(ComposeLabels.PROJECT));
            })
        .map(each -> each.getKey().value())
        .findFirst();
  }

  private Optional<SwarmView> view() {
    return engines.lifecycle().activeSwarm().map(swarm -> swarm.view().current());
  }

  private boolean isWorker() {
    return new ManagerGate(engines.lifecycle()).isWorker();
  }
}
