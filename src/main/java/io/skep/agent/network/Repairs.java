package io.skep.agent.network;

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
 * Applies changes to the kernel's network settings, and collects the differences that they fix and
 * their errors. A failed change does not keep the others from being tried.
 */
final class Repairs {
  /** How the error begins if a container has just stopped, which is not a failure. */
  private static final String ENDED = "nsenter: cannot open";

  private final List<String> differences = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();

  interface Change {
    void make() throws IOException;
  }

  /** Records a difference, described for the log, and applies the change that fixes it. */
  void differs(String what, Change change) {
    differs(what);
    attempt(what, change);
  }

  /** Records a difference that the caller fixes itself. */
  void differs(String what) {
    differences.add(what);
  }

  /** Applies a routine change, which is not recorded as a difference. */
  void attempt(String what, Change change) {
    try {
      change.make();
    } catch (IOException e) {
      failed(what + ": " + e.getMessage());
    }
  }

  void failed(String error) {
    errors.add(error);
  }

  /** Runs shell commands as one script. */
  void run(List<Correction> corrections) throws InterruptedException {
    if (corrections.isEmpty()) {
      return;
    }
    StringBuilder script = new StringBuilder();
    for (Correction each : corrections) {
      script.append(each.command()).append('\n');
      if (!each.what().isEmpty()) {
        differs(each.what());
      }
    }
    Shell.run(script.toString())
        .errors()
        .lines()
        .filter(line -> !line.startsWith(ENDED))
        .forEach(this::failed);
  }

  /** Adds the missing entries, and returns the obsolete ones for a later {@link #remove}. */
  List<TableEntry> add(
      Netlink kernel,
      String what,
      Collection<? extends TableEntry> present,
      Set<? extends TableEntry> wanted) {
    Set<TableEntry> missing = new LinkedHashSet<>(wanted);
    List<TableEntry> surplus = new ArrayList<>();
    for (TableEntry each : present) {
      if (!missing.remove(each) && !wanted.contains(each)) {
        surplus.add(each);
      }
    }
    if (missing.isEmpty() && surplus.isEmpty()) {
      return surplus;
    }
    Set<List<?>> replaced = missing.stream().map(TableEntry::key).collect(Collectors.toSet());
    surplus.removeIf(each -> replaced.contains(each.key()));
    differs(
        what + " (" + (missing.size() + surplus.size()) + ")",
        () -> {
          for (TableEntry each : missing) {
            kernel.change(each.addition());
          }
        });
    return surplus;
  }

  void remove(Netlink kernel, String what, List<TableEntry> surplus) {
    attempt(
        what,
        () -> {
          for (TableEntry each : surplus) {
            kernel.remove(each.deletion());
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
