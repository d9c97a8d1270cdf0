package io.skep.multijvm.stacks;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Where tasks run after a step, and which containers it has cost. */
record Placement(Step step, Snapshot before, Snapshot after) {

  List<Fact> of(Service service) {
    List<Fact> facts = new ArrayList<>(List.of(hosts(service)));
    if (step != Step.DEPLOY) {
      facts.add(ended(service));
    }
    if (service.hasVolumes() && step != Step.DRAIN) {
      facts.add(moved(service));
    }
    return facts;
  }

  private Fact hosts(Service service) {
    List<String> hosts = after.of(service).stream().map(Task::host).sorted().toList();
    if (!service.isFree()) {
      return fact(service, "hosts", words(hosts), words(service.hostsAfter(step)));
    }
    // Chance decides which hosts these are, and after the first step how many.
    int wanted = service.tasksAfter(step);
    return step == Step.DEPLOY
        ? fact(
            service,
            "number of hosts",
            "" + Set.copyOf(hosts).size(),
            "" + Math.min(wanted, Site.HOSTS.size()))
        : fact(service, "number of tasks", "" + hosts.size(), "" + wanted);
  }

  private Fact ended(Service service) {
    Set<String> lives = after.lives();
    List<String> needless =
        before.of(service).stream()
            .filter(task -> !lives.contains(task.life()) && !mustEnd(service, task))
            .map(Task::host)
            .distinct()
            .sorted()
            .toList();
    return fact(service, "hosts that lost containers", words(needless), "none");
  }

  private boolean mustEnd(Service service, Task task) {
    return switch (step) {
      case UPDATE -> service.isUpdated();
      case ENGINE, DRAIN -> task.host().equals(Site.TROUBLED);
      case RECREATE, FRESH, TAKEOVER, UPGRADE -> true;
      case DEPLOY, REPEAT, DAEMON, OUTAGE, RETURN -> false;
    };
  }

  private Fact moved(Service service) {
    Map<String, String> homes =
        before.of(service).stream().collect(Collectors.toMap(Task::slot, Task::host));
    long moved =
        after.of(service).stream()
            .filter(task -> !homes.getOrDefault(task.slot(), task.host()).equals(task.host()))
            .count();
    return fact(service, "slots that left their volumes", "" + moved, "0");
  }

  private Fact fact(Service service, String kind, String value, String right) {
    return new Fact(step, service.name(), kind, value, right);
  }

  private static String words(List<String> hosts) {
    return hosts.isEmpty() ? "none" : String.join(" ", hosts);
  }
}
