package io.skep.state;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Default;
import io.skep.model.NetworkId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.TaskState;
import io.skep.state.SlotHistory.Entry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the IP addresses of a slot (a service's replica) from one task to the next, for services
 * with Docker Compose semantics. There, DNS names resolve to the tasks' own addresses, and programs
 * such as nginx resolve a name only once.
 *
 * <p>Slot 1 uses the virtual IP of its service, which survives any scaling. Every other slot
 * inherits the address of its previous task. A task that waits for its predecessor to stop shares
 * the predecessor's address. A task is "wanted" while its desired state is to run, now or later.
 */
public record SlotAddresses(SwarmView view) {
  /** Whether DNS names resolve to this task's own address. */
  public boolean resolvesToTask(Task task) {
    return view.hasAdopted(Default.COMPOSE_CONTAINERS)
        && new SlotContainers(view).allowsReuse(task);
  }

  /** Returns the address that an unassigned task inherits; empty if it needs a new one. */
  public Optional<AllocatedAddress> inherited(Task task, NetworkId network) {
    SlotContainers containers = new SlotContainers(view); // finds reusable containers
    if (!containers.allowsReuse(task) || view.shared().ingress().equals(Optional.of(network))) {
      return Optional.empty();
    }
    List<Entry> slotTasks = containers.tasksInSlot(task);
    Optional<AllocatedAddress> virtualIp = firstInNetwork(network, virtualIps(task.serviceId()));
    Optional<AllocatedAddress> previousAddress =
        firstInNetwork(
            network,
            slotTasks.reversed().stream()
                .flatMap(each -> Stream.ofNullable(each.task().addresses()))
                .flatMap(List::stream));
    List<Optional<AllocatedAddress>> candidates =
        List.of(
            virtualIp.filter(_ -> resolvesToTask(task) && task.slot() == 1),
            previousAddress.filter(_ -> !virtualIp.equals(previousAddress)));
    // A task that reuses an earlier task's container prefers the previous address, which may be in
    // /etc/hosts. A candidate must be free, or held only by tasks that stop before this one starts.
    return (containers.taskToReuse(task).isPresent() ? candidates.reversed() : candidates)
        .stream()
            .flatMap(Optional::stream)
            .filter(
                address -> {
                  List<Task> holders =
                      slotTasks.stream().map(Entry::task).filter(it -> holds(it, address)).toList();
                  return holders.isEmpty()
                      ? virtualIp.equals(Optional.of(address)) || isFree(address)
                      : holders.stream().allMatch(holder -> stopsBefore(holder, task));
                })
            .findFirst();
  }

  /**
   * Whether a virtual IP load-balances connections, which it does not while a task uses it as its
   * own address. If a user has stopped that task's container, the virtual IP balances again, so
   * that clients are refused immediately.
   */
  public boolean isLoadBalanced(ServiceId service, AllocatedAddress address) {
    return holders(service, address).allMatch(task -> task.status().wasStoppedByUser());
  }

  /**
   * Whether the task is in slot 1 but does not have the virtual IP, like a container created before
   * the swarm adopted the default {@link Default#COMPOSE_CONTAINERS}. The service's names must then
   * resolve only to the virtual IP, because the task's own address goes away with its container.
   */
  public boolean isBehindVirtualIp(Task task) {
    return task.slot() == 1
        && FixedAddresses.requestedBy(task.spec()).isEmpty()
        && task.heldAddresses().stream()
            .filter(own -> !view.shared().ingress().equals(Optional.of(own.network())))
            .anyMatch(
                own ->
                    firstInNetwork(own.network(), virtualIps(task.serviceId()))
                        .filter(virtualIp -> !virtualIp.equals(own))
                        .isPresent());
  }

  boolean isHeldByTask(ServiceId service, AllocatedAddress address) {
    return holders(service, address).findAny().isPresent();
  }

  private Stream<Task> holders(ServiceId service, AllocatedAddress address) {
    return view.tasksOf(service).stream()
        .flatMap(id -> view.task(id).stream())
        .map(Versioned::value)
        .filter(task -> holds(task, address));
  }

  boolean isHeld(ServiceId service, AllocatedAddress address) {
    return virtualIps(service).anyMatch(address::equals) || isHeldByTask(service, address);
  }

  /**
   * Returns the addresses whose traffic goes to this task. An address that several tasks hold
   * belongs to the newest one that has been told to start, or else to the oldest.
   */
  public List<AllocatedAddress> routedAddresses(TaskId id, Task task) {
    if (!ComposeService.hasComposeBehaviour(task.spec()) || task.heldAddresses().isEmpty()) {
      return task.heldAddresses();
    }
    List<Entry> slotTasks = new SlotContainers(view).tasksInSlot(task);
    return task.heldAddresses().stream()
        .filter(
            address -> {
              List<Entry> holders =
                  slotTasks.stream().filter(it -> holds(it.task(), address)).toList();
              return holders.reversed().stream()
                  .filter(it -> hasBeenToldToStart(it.task()))
                  .findFirst()
                  .orElse(holders.getFirst())
                  .id()
                  .equals(id);
            })
        .toList();
  }

  /** Returns the tasks that may share addresses with this one, itself included. */
  public List<TaskId> tasksSharingAddresses(Task task) {
    return ComposeService.hasComposeBehaviour(task.spec())
        ? new SlotContainers(view).tasksInSlot(task).stream().map(Entry::id).toList()
        : List.of();
  }

  private static boolean hasBeenToldToStart(Task task) {
    return (task.isWanted() && task.desired() != TaskState.READY)
        || task.state().isAfter(TaskState.READY);
  }

  private boolean stopsBefore(Task holder, Task task) {
    Service service = view.service(task.serviceId()).map(Versioned::value).orElse(null);
    return !holder.isWanted()
        || (task.desired() == TaskState.READY
            && service != null
            && !service.startsFirst()
            && !service.awaitsPromotion());
  }

  private boolean isFree(AllocatedAddress address) {
    return view.shared().addresses().addressIfFree(address.network(), address.ip()).isPresent();
  }

  private static boolean holds(Task task, AllocatedAddress address) {
    return task.heldAddresses().contains(address);
  }

  private Stream<AllocatedAddress> virtualIps(ServiceId service) {
    return view
        .shared()
        .addresses()
        .of(service)
        .orElse(ServiceAddresses.NONE)
        .virtualIps()
        .stream();
  }

  private static Optional<AllocatedAddress> firstInNetwork(
      NetworkId network, Stream<AllocatedAddress> all) {
    return all.filter(it -> it.network().equals(network) && it.address() != null).findFirst();
  }
}
