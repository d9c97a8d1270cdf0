package io.skep.agent.network.datapath;

import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.TableEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies changes to the kernel's network settings, and collects the differences from the desired
 * state that they fix, and their errors. A failed change does not keep the others from being tried.
 */
final class Repairs {
  /** How the error begins if a container has just stopped, which is not a failure. */
  private static final String CONTAINER_GONE_ERROR = "nsenter: cannot open";

  private final List<String> differences = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();

  interface Change {
    void apply() throws IOException;
  }

  /** Records a difference, described for the log, and applies the change that fixes it. */
  void repair(String description, Change change) {
    recordDifference(description);
    applyUnlogged(description, change);
  }

  void recordDifference(String description) {
    differences.add(description);
  }

  /** Applies a routine change, which is not recorded as a difference. */
  void applyUnlogged(String description, Change change) {
    try {
      change.apply();
    } catch (IOException e) {
      recordError(description + ": " + e.getMessage());
    }
  }

  void recordError(String error) {
    errors.add(error);
  }

  /** Runs shell commands as one script. */
  void run(List<RepairCommand> commands) throws InterruptedException {
    if (commands.isEmpty()) {
      return;
    }
    StringBuilder script = new StringBuilder();
    for (RepairCommand each : commands) {
      script.append(each.command()).append('\n');
      if (!each.description().isEmpty()) {
        recordDifference(each.description());
      }
    }
    Shell.run(script.toString())
        .errors()
        .lines()
        .filter(line -> !line.startsWith(CONTAINER_GONE_ERROR))
        .forEach(this::recordError);
  }

  /** Adds the missing entries, and returns the obsolete ones for a later {@link #remove}. */
  List<TableEntry> addMissing(
      Netlink kernel,
      String description,
      Collection<? extends TableEntry> existing,
      Set<? extends TableEntry> desired) {
    Set<TableEntry> missing = new LinkedHashSet<>(desired);
    List<TableEntry> obsolete = new ArrayList<>();
    for (TableEntry each : existing) {
      if (!missing.remove(each) && !desired.contains(each)) {
        obsolete.add(each);
      }
    }
    if (missing.isEmpty() && obsolete.isEmpty()) {
      return obsolete;
    }
    Set<List<?>> replaced = missing.stream().map(TableEntry::key).collect(Collectors.toSet());
    obsolete.removeIf(each -> replaced.contains(each.key())); // adding overwrites these
    repair(
        description + " (" + (missing.size() + obsolete.size()) + ")",
        () -> {
          for (TableEntry each : missing) {
            kernel.change(each.addRequest());
          }
        });
    return obsolete;
  }

  void remove(Netlink kernel, String description, List<TableEntry> obsolete) {
    applyUnlogged(
        description,
        () -> {
          for (TableEntry each : obsolete) {
            kernel.remove(each.deleteRequest());
          }
        });
  }

  List<String> differences() {
    return List.copyOf(differences);
  }

  /** The errors, one per line; empty if there are none. */
  String errors() {
    return String.join("\n", errors);
  }
}
