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
 * Notes how the kernel's settings differ from the wanted ones while they are changed. A change that
 * fails keeps no other from being tried.
 */
final class Repairs {
  /** What a script says if a container has just ended. */
  private static final String ENDED = "nsenter: cannot open";

  private final List<String> differences = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();

  /** A change of the kernel's settings. */
  interface Change {
    void make() throws IOException;
  }

  /** Removes a difference, which is named for people. */
  void differs(String what, Change change) {
    differs(what);
    attempt(what, change);
  }

  /** Notes a difference that is removed in another way. */
  void differs(String what) {
    differences.add(what);
  }

  /** Makes a change that is nobody's fault. */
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

  /** Runs the commands of programs, in one script. */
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
    new Shell()
        .run(script.toString())
        .errors()
        .lines()
        .filter(line -> !line.startsWith(ENDED))
        .forEach(this::failed);
  }

  /**
   * Adds the entries that are missing.
   *
   * @return those to {@link #remove}, which may wait until nothing uses them
   */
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

  /** What has failed, one a line; empty if nothing has. */
  String errors() {
    return String.join("\n", errors);
  }
}
