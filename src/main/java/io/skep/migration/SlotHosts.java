package io.skep.migration;

import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.template.TaskContext;
import io.skep.model.template.Template;
import io.skep.model.template.TemplateException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Finds the host that has the data of each slot (replica) of a service that is imported from Docker
 * Swarm (the source) into Skep (the target). The operator's label decides, or else the slot's task
 * history. Without either, as for a service scaled to 0, the target's nodes are searched.
 */
record SlotHosts(
    Inventory sourceSwarm,
    Inventory target,
    ImportScope scope,
    Inventory.Service service,
    ServiceSpec targetSpec) {
  /** Placeholder for an unknown host. No node has this name, so the slot stays pending. */
  static final String UNKNOWN = "unknown";

  /** How many slots beyond the replicas to search for, if each slot has its own volume. */
  private static final int EXTRA_SLOTS = 20;

  /** Returns the volumes and paths that tie a slot to its host; paths on shared storage do not. */
  List<String> localDataMounts() {
    TaskSpec task = targetSpec.taskTemplate();
    List<String> sharedPaths =
        scope instanceof ImportScope.WholeSwarm(List<String> paths) ? paths : List.of();
    return task == null || targetSpec.isGlobal()
        ? List.of()
        : LocalVolumes.volumesAndWritablePaths(task).stream()
            .filter(
                name -> sharedPaths.stream().noneMatch(path -> (name + "/").startsWith(path + "/")))
            .toList();
  }

  /** Returns the host of each slot that has data, or may have. */
  SortedMap<Long, String> hosts(FoundData found) {
    SortedMap<Long, String> hosts = knownHosts();
    if (!needsSearch()) {
      return hosts;
    }
    for (long slot : candidateSlots()) {
      if (hosts.containsKey(slot)) {
        continue;
      }
      // The host is unknown if several have data. After an incomplete search it is also unknown,
      // except for the extra slots beyond the replicas, which are left out.
      Optional<List<String>> dataHosts = hostsWithData(slot, found, hosts);
      if (dataHosts.isPresent() && dataHosts.get().size() == 1) {
        hosts.put(slot, dataHosts.get().getFirst());
      } else if (dataHosts.map(names -> !names.isEmpty()).orElse(slots().contains(slot))) {
        hosts.put(slot, UNKNOWN);
      }
    }
    return hosts;
  }

  /** Returns the volumes and paths that must be looked for on the target's nodes. */
  Stream<String> dataToLocate() {
    return needsSearch()
        ? candidateSlots().stream()
            .flatMap(
                slot ->
                    sourceSwarm.nodes().stream()
                        .flatMap(node -> searchNames(slot, node.hostname())))
        : Stream.empty();
  }

  private boolean needsSearch() {
    return sourceSwarm.nodes().size() != 1
        && !isDeclaredEmpty()
        && !localDataMounts().isEmpty()
        && !knownHosts().keySet().containsAll(slots());
  }

  private SortedMap<Long, String> knownHosts() {
    SortedMap<Long, String> hosts = new TreeMap<>();
    if (!localDataMounts().isEmpty() && !isDeclaredEmpty()) {
      slots().forEach(slot -> hostFromTasks(slot).ifPresent(host -> hosts.put(slot, host)));
      hosts.putAll(labelledHosts());
    }
    return hosts;
  }

  private boolean isDeclaredEmpty() {
    return service.spec().label(DataHosts.LABEL).filter(DataHosts.NONE::equals).isPresent();
  }

  /** Returns the hosts that the operator's label names, with node IDs resolved to host names. */
  SortedMap<Long, String> labelledHosts() {
    SortedMap<Long, String> hosts = new TreeMap<>(DataHosts.of(service.spec()));
    hosts.replaceAll(
        (_, host) -> sourceSwarm.node(host).map(Inventory.Node::hostname).orElse(host));
    return hosts;
  }

  /** Returns the hosts of each slot that has run on several, unless the label names one. */
  SortedMap<Long, List<String>> multiHostSlots() {
    SortedMap<Long, List<String>> all = new TreeMap<>();
    if (!localDataMounts().isEmpty()
        && !isDeclaredEmpty()
        && !(DataPolicy.of(targetSpec) instanceof DataPolicy.MoveFreely)) {
      slots().forEach(slot -> all.put(slot, pastHosts(slot)));
    }
    all.keySet().removeAll(labelledHosts().keySet());
    all.values().removeIf(hosts -> hosts.size() < 2);
    return all;
  }

  private List<Inventory.Task> startedTasks(long slot) {
    return service.tasks().stream().filter(task -> task.slot() == slot && task.started()).toList();
  }

  /** Returns the hosts on which a slot has run, the most recent first. */
  List<String> pastHosts(long slot) {
    return startedTasks(slot).stream()
        .flatMap(task -> sourceSwarm.node(task.node()).stream())
        .map(Inventory.Node::hostname)
        .distinct()
        .toList();
  }

  /**
   * Returns the host where the slot runs, or else where it was stopped. If it has run on several
   * hosts, failed tasks are ignored, because they may have failed for lack of the data.
   */
  private Optional<String> hostFromTasks(long slot) {
    List<Inventory.Task> started = startedTasks(slot);
    if (sourceSwarm.nodes().size() == 1) {
      // Do not pin a slot that never started: it could take the host port of a slot with data.
      return Optional.of(sourceSwarm.nodes().getFirst().hostname())
          .filter(
              _ ->
                  !started.isEmpty()
                      || service.tasks().stream().noneMatch(Inventory.Task::started));
    }
    boolean oneHost = started.stream().map(Inventory.Task::node).distinct().count() == 1;
    return started.stream()
        .filter(Inventory.Task::runs)
        .findFirst()
        .or(
            () ->
                started.stream()
                    .filter(task -> oneHost || !task.state().equals("failed"))
                    .findFirst())
        .flatMap(task -> sourceSwarm.node(task.node()))
        .map(Inventory.Node::hostname)
        .map(last -> hasLostHost(slot, last) ? UNKNOWN : last);
  }

  /**
   * Whether an earlier host of the slot is down, or has already migrated to Skep. Docker Swarm then
   * restarted the slot with empty volumes, so both hosts may have data.
   */
  private boolean hasLostHost(long slot, String last) {
    return pastHosts(slot).stream()
        .filter(host -> !host.equals(last))
        .anyMatch(
            host ->
                !sourceSwarm.isHostUp(host)
                    || (scope instanceof ImportScope.HostByHost && target.isHostUp(host)));
  }

  /** Returns the slots that have tasks, and those that scaling up would add; at least one. */
  Set<Long> slots() {
    Set<Long> slots =
        service.tasks().stream()
            .map(Inventory.Task::slot)
            .collect(Collectors.toCollection(TreeSet::new));
    long desired = Math.max(1, service.spec().replicas().orElse(1L));
    for (long slot = targetSpec.runsToCompletion() ? 0 : 1; slots.size() < desired; slot++) {
      slots.add(slot);
    }
    return slots;
  }

  private Set<Long> candidateSlots() {
    Set<Long> slots = slots();
    if (hasDataPerSlot()) {
      LongStream.rangeClosed(1, slots.size() + (long) EXTRA_SLOTS).forEach(slots::add);
    }
    return slots;
  }

  boolean hasDataPerSlot() {
    return localDataMounts().stream().anyMatch(name -> name.contains(".Task.Slot"));
  }

  /** Returns the hosts with data that no other slot uses; empty until all hosts have responded. */
  private Optional<List<String>> hostsWithData(
      long slot, FoundData found, Map<Long, String> assigned) {
    boolean complete =
        found.silent().isEmpty() // silent(): the hosts that did not respond
            && sourceSwarm.nodesUp().stream().allMatch(node -> target.isHostUp(node.hostname()))
            && dataToLocate().allMatch(found.hosts()::containsKey);
    List<String> dataHosts =
        sourceSwarm.nodes().stream()
            .map(Inventory.Node::hostname)
            .distinct()
            .filter(host -> hasDataPerSlot() || !assigned.containsValue(host))
            .filter(
                host ->
                    searchNames(slot, host)
                        .anyMatch(
                            name -> found.hosts().getOrDefault(name, List.of()).contains(host)))
            .toList();
    return complete ? Optional.of(dataHosts) : Optional.empty();
  }

  /** Returns the names to search for: volumes if any, as paths may exist without any data. */
  private Stream<String> searchNames(long slot, String host) {
    List<String> distinctive =
        localDataMounts().stream()
            .filter(name -> !hasDataPerSlot() || name.contains(".Task.Slot"))
            .toList();
    List<String> volumes = distinctive.stream().filter(name -> !name.startsWith("/")).toList();
    return (volumes.isEmpty() ? distinctive : volumes)
        .stream().map(name -> expand(name, slot, host));
  }

  boolean mountsVolume(long slot, String host, String volume) {
    return localDataMounts().stream().anyMatch(name -> expand(name, slot, host).equals(volume));
  }

  private String expand(String name, long slot, String host) {
    TaskContext context =
        new TaskContext(
            service.id(),
            String.valueOf(targetSpec.name()),
            Objects.requireNonNullElse(targetSpec.labels(), Map.of()),
            "",
            host,
            "",
            "",
            "",
            "",
            Long.toString(slot));
    try {
      return Template.expand(name, context.templateData());
    } catch (TemplateException e) {
      return name; // No task can have mounted a volume with an invalid template.
    }
  }
}
