package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.KernelReading.Section;
import io.skep.agent.network.KernelReading.TablePlace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the kernel's network settings, and writes what differs from the wanted ones. Reading costs
 * more than most changes do, so it happens only to find what others have changed. Not thread-safe.
 */
final class KernelSettings {
  /**
   * What the tools say although nothing has failed: that a container has ended, and that devices
   * came or went while {@code ip} or {@code bridge} looked for one by its name.
   */
  private static final List<String> HARMLESS =
      List.of("nsenter: cannot open", "Dump was interrupted");

  private final Shell shell = new Shell();
  private final Shortcuts shortcuts = new Shortcuts();

  /** The number of changes of the host's rules after the last ones of this node. */
  private long hostChanges;

  private Map<TablePlace, AppliedTable> applied = new HashMap<>();

  /** Where tables were written last, even if that has failed. */
  private Set<TablePlace> places = Set.of();

  /** Whether the last commands failed, so that nobody knows what the kernel holds. */
  private boolean failed;

  /**
   * A table as it was written.
   *
   * @param changes the number of changes in its namespace since then, as {@link RuleChanges} counts
   *     them
   * @param sum its checksum; empty if it has not been read since
   */
  private record AppliedTable(Ruleset ruleset, long changes, String sum) {
    /** A table that has not been written. */
    static final AppliedTable NONE = new AppliedTable(Ruleset.NONE, 0, "");
  }

  /**
   * Makes the kernel hold what is wanted, and returns the differences that there were.
   *
   * @param before what was wanted the last time; null at first, as an earlier run of the daemon may
   *     have left anything
   * @param port the UDP port of overlay networks
   * @param read whether to look for changes of others; without it, what was written last counts
   * @throws IllegalStateException with the words of the kernel's tools if something failed
   */
  List<String> align(
      WantedNetworks wanted,
      @Nullable WantedNetworks before,
      TunnelKeys keys,
      int port,
      boolean read)
      throws InterruptedException, IOException {
    WantedNetworks known =
        !read && !failed && before != null && wanted.hasFrameOf(before) ? before : null;
    Set<Section> sections = EnumSet.noneOf(Section.class);
    if (known == null) {
      sections = EnumSet.allOf(Section.class);
    } else if (wanted.mesh() && !wanted.bridged().equals(known.bridged())) {
      sections.add(Section.PORTS); // The engine has connected another container to the bridge.
    }
    Map<Long, Long> changes = changes(wanted);
    KernelReading is = read(sections, toCompare(wanted, changes, known == null));
    Alignment alignment = new Alignment(is, port);
    if (known == null) {
      alignment.tunnel(wanted.tunnel(), before == null ? Tunnel.NONE : before.tunnel(), keys);
    }
    if (known != null) {
      alignment.entriesSince(known.devices(), wanted.devices());
    } else {
      alignment.devices(wanted.devices());
    }
    if (!sections.isEmpty() && wanted.mesh()) {
      alignment.settings(KernelSetting.MESH);
      alignment.ownPorts();
    }
    if (known == null && wanted.mesh()) {
      alignment.replyRoutes(OverlayNames.hasIpv6());
      alignment.passage();
    }
    if (known == null && !wanted.names().isEmpty()) {
      alignment.nameServer(wanted.names());
    }
    Map<TablePlace, ElementChanges> elements = new LinkedHashMap<>();
    RulesetChanges edits = new RulesetChanges();
    Map<TablePlace, AppliedTable> tables = new HashMap<>();
    wanted
        .tables()
        .forEach(
            (place, table) -> {
              AppliedTable old = applied.getOrDefault(place, AppliedTable.NONE);
              long count = changes.getOrDefault(place.pid(), old.changes());
              boolean same = count == old.changes() || isSame(old.sum(), is.sum(place));
              Optional<ElementChanges> few =
                  same && place.pid() > 0
                      ? edits.ofElements(old.ruleset(), table)
                      : Optional.empty();
              few.filter(each -> !each.isEmpty()).ifPresent(each -> elements.put(place, each));
              String commands =
                  few.isPresent() ? "" : same ? edits.between(old.ruleset(), table) : table.whole();
              table(alignment, place, commands, old, same);
              boolean kept = commands.isEmpty();
              String sum = is.sum(place).isEmpty() ? old.sum() : is.sum(place);
              tables.put(place, new AppliedTable(table, count, kept ? sum : ""));
            });
    write(
        corrections(wanted, before)
            + alignment.script()
            + removal(wanted, before)
            + disconnected(wanted));
    List<String> differences = new ArrayList<>(alignment.differences());
    for (Map.Entry<TablePlace, ElementChanges> each : elements.entrySet()) {
      TablePlace place = each.getKey();
      differences.add(place.toString());
      if (!each.getValue().write(place.pid())) {
        Ruleset table = wanted.tables().getOrDefault(place, Ruleset.NONE);
        write(place.in("nft -f - <<'END'") + "\n" + table.whole() + "END\n");
      }
    }
    if (changes.getOrDefault(0L, 0L) != hostChanges) {
      shortcuts.suspect();
    }
    if (shortcuts.align(wanted.gateways(), wanted.addresses(), read)) {
      differences.add("the shortcuts of overlay networks were changed");
    }
    Map<Long, Long> written = changes(wanted);
    hostChanges = written.getOrDefault(0L, 0L);
    tables.replaceAll(
        (place, table) ->
            new AppliedTable(
                table.ruleset(), written.getOrDefault(place.pid(), table.changes()), table.sum()));
    applied = tables;
    failed = false;
    return differences;
  }

  /** Their errors do not count: the container may have ended, or have its own routes. */
  private static String corrections(WantedNetworks wanted, @Nullable WantedNetworks before) {
    StringBuilder script = new StringBuilder();
    wanted
        .corrections()
        .forEach(
            (place, commands) -> {
              if (before == null || !commands.equals(before.corrections().get(place))) {
                script.append(place.in("sh -c '" + commands + "' 2>/dev/null\n"));
              }
            });
    return script.toString();
  }

  private static void table(
      Alignment alignment, TablePlace place, String commands, AppliedTable old, boolean same) {
    boolean isNew = old.equals(AppliedTable.NONE);
    // Without a checksum, the change may as well be one of the engine in a table of its own.
    boolean isUnclear = !isNew && !same && place.pid() == 0 && old.sum().isEmpty();
    if (!commands.isEmpty()) {
      alignment.table(
          place, commands, isUnclear ? "" : place + (same || isNew ? "" : " was changed"));
    }
  }

  private static boolean isSame(String before, String now) {
    return !before.isEmpty() && before.equals(now);
  }

  private static Map<Long, Long> changes(WantedNetworks wanted) {
    List<Long> pids = wanted.tables().keySet().stream().map(TablePlace::pid).toList();
    return pids.isEmpty() ? Map.of() : RuleChanges.counts(pids);
  }

  private KernelReading read(Collection<Section> sections, Collection<TablePlace> tables)
      throws InterruptedException {
    return sections.isEmpty() && tables.isEmpty()
        ? KernelReading.NONE
        : KernelReading.parse(shell.run(KernelReading.script(sections, tables)).text());
  }

  /**
   * The host's tables of which a checksum is needed: others change rules there too, such as the
   * engine. In a container nobody does, so a change there is enough to write the table again.
   */
  private List<TablePlace> toCompare(WantedNetworks wanted, Map<Long, Long> changes, boolean all) {
    List<TablePlace> chosen = new ArrayList<>();
    for (TablePlace place : wanted.tables().keySet()) {
      AppliedTable old = applied.get(place);
      if (place.pid() == 0 && old != null) {
        boolean same = changes.getOrDefault(0L, old.changes()) == old.changes();
        if (old.sum().isEmpty() ? same && all : !same) {
          chosen.add(place);
        }
      }
    }
    return chosen;
  }

  private void write(String script) throws InterruptedException {
    if (script.isEmpty()) {
      return;
    }
    String errors =
        Stream.of(shell.run(script).errors())
            .flatMap(String::lines)
            .filter(line -> HARMLESS.stream().noneMatch(line::startsWith))
            .collect(Collectors.joining("\n"));
    if (!errors.isEmpty()) {
      applied.clear();
      failed = true;
      throw new IllegalStateException(errors);
    }
  }

  /** Removes the tables of containers that have left all networks, and may run on. */
  private String disconnected(WantedNetworks wanted) {
    String script =
        places.stream()
            .filter(place -> place.pid() > 0 && !wanted.tables().containsKey(place))
            .map(Removal::table)
            .collect(Collectors.joining());
    places = Set.copyOf(wanted.tables().keySet());
    return script;
  }

  private static String removal(WantedNetworks wanted, @Nullable WantedNetworks old) {
    boolean mesh = !wanted.mesh() && (old == null || old.mesh());
    boolean served = wanted.names().isEmpty() && (old == null || !old.names().isEmpty());
    return (mesh ? Removal.mesh() : "") + (served ? Removal.names() : "");
  }
}
