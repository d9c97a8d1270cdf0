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
 * Keeps the addresses of a slot with Compose's rules from task to task. A name leads to the tasks'
 * own addresses there, and programs such as nginx look it up only once.
 *
 * <p>The first slot has the virtual IP of its service, which outlasts any scaling. Each other slot
 * has the address of its previous task. A task that waits for its predecessor to stop has the same
 * address as that one.
 */
public record SlotAddresses(SwarmView view) {
  /** Whether names lead to this task's own address. */
  public boolean appliesTo(Task task) {
    return view.has(Default.COMPOSE_CONTAINERS) && new SlotContainers(view).appliesTo(task);
  }

  /** Returns the address that a task without a node inherits; empty if it needs a new one. */
  public Optional<AllocatedAddress> inherited(Task task, NetworkId network) {
    SlotContainers containers = new SlotContainers(view);
    if (!containers.appliesTo(task) || view.shared().ingress().equals(Optional.of(network))) {
      return Optional.empty();
    }
    List<Entry> slot = containers.slotOf(task);
    Optional<AllocatedAddress> virtual = in(network, virtualIps(task.serviceId()));
    Optional<AllocatedAddress> last =
        in(
            network,
            slot.reversed().stream()
                .flatMap(each -> Stream.ofNullable(each.task().addresses()))
                .flatMap(List::stream));
    List<Optional<AllocatedAddress>> choices =
        List.of(
            virtual.filter(_ -> appliesTo(task) && task.slot() == 1),
            last.filter(_ -> !virtual.equals(last)));
    // A reused container keeps its address, which it may have in its /etc/hosts.
    return (containers.previous(task).isPresent() ? choices.reversed() : choices)
        .stream()
            .flatMap(Optional::stream)
            .filter(
                address -> {
                  List<Task> holders =
                      slot.stream().map(Entry::task).filter(it -> holds(it, address)).toList();
                  return holders.isEmpty()
                      ? virtual.equals(Optional.of(address)) || isFree(address)
                      : holders.stream().allMatch(holder -> stopsBefore(holder, task));
                })
            .findFirst();
  }

  /**
   * Whether a virtual IP balances connections, which it does not while it is a task's address. If a
   * user has stopped that task's container, it does so again, so that clients are refused at once.
   */
  public boolean balances(ServiceId service, AllocatedAddress address) {
    return holders(service, address).allMatch(task -> task.status().wasStoppedByUser());
  }

  /**
   * Whether the task is in the first slot without having the virtual IP, like a container from
   * before {@link Default#COMPOSE_CONTAINERS}. The service's names must then lead only to the
   * virtual IP, as the task's own address ends with its container.
   */
  public boolean isBehindVirtualIp(Task task) {
    return task.slot() == 1
        && FixedAddresses.asked(task.spec()).isEmpty()
        && task.heldAddresses().stream()
            .filter(own -> !view.shared().ingress().equals(Optional.of(own.network())))
            .anyMatch(
                own ->
                    in(own.network(), virtualIps(task.serviceId()))
                        .filter(virtual -> !virtual.equals(own))
                        .isPresent());
  }

  /** Whether a task of the service has this address. */
  boolean isOfTask(ServiceId service, AllocatedAddress address) {
    return holders(service, address).findAny().isPresent();
  }

  private Stream<Task> holders(ServiceId service, AllocatedAddress address) {
    return view.tasksOf(service).stream()
        .flatMap(id -> view.task(id).stream())
        .map(Versioned::value)
        .filter(task -> holds(task, address));
  }

  /** Whether the service or one of its tasks has this address, so that it is not free. */
  boolean isHeld(ServiceId service, AllocatedAddress address) {
    return virtualIps(service).anyMatch(address::equals) || isOfTask(service, address);
  }

  /**
   * Returns the addresses that lead to a task. One that several tasks hold leads to the newest that
   * has been told to start, or else to the oldest.
   */
  public List<AllocatedAddress> reachable(TaskId id, Task task) {
    if (!ComposeService.is(task.spec()) || task.heldAddresses().isEmpty()) {
      return task.heldAddresses();
    }
    List<Entry> slot = new SlotContainers(view).slotOf(task);
    return task.heldAddresses().stream()
        .filter(
            address -> {
              List<Entry> holders = slot.stream().filter(it -> holds(it.task(), address)).toList();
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
  public List<TaskId> sharers(Task task) {
    return ComposeService.is(task.spec())
        ? new SlotContainers(view).slotOf(task).stream().map(Entry::id).toList()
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
            && !service.asksToStartFirst()
            && !service.awaitsPromotion());
  }

  private boolean isFree(AllocatedAddress address) {
    return view.shared().addresses().wanted(address.network(), address.ip()).isPresent();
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

  private static Optional<AllocatedAddress> in(NetworkId network, Stream<AllocatedAddress> all) {
    return all.filter(it -> it.network().equals(network) && it.address() != null).findFirst();
  }
}
