package io.skep.agent.network;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.network.KernelReading.Section;
import io.skep.agent.network.KernelReading.TablePlace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the kernel's network settings, and writes what differs from the wanted ones. Reading costs
 * more than most changes do, so it happens only to find what others have changed. Not thread-safe.
 */
final class KernelSettings {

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
   * @param sum its checksum; empty in a container, and if others changed rules while it was read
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
   * @throws IllegalStateException with the words of the kernel or its tools if something failed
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
    Repairs repairs = new Repairs();
    Map<Long, Long> changes = changes(wanted);
    KernelReading is =
        read(
            known == null && wanted.mesh() ? EnumSet.allOf(Section.class) : List.of(),
            toCompare(wanted, changes));
    failed = true;
    Map<TablePlace, AppliedTable> tables;
    try (Netlink kernel = Netlink.open(0, Netlink.ROUTE)) {
      interfaces(wanted, before);
      DeviceAlignment devices = new DeviceAlignment(kernel, repairs);
      if (known == null) {
        Tunnel last = before == null ? Tunnel.NONE : before.tunnel();
        TunnelAlignment.align(kernel, repairs, wanted.tunnel(), last, keys);
        devices.align(wanted.devices(), port);
        HostSettings.nameServer(kernel, repairs, !wanted.names().isEmpty());
      } else {
        devices.entriesSince(known.devices(), wanted.devices());
      }
      boolean ipv6 = wanted.meshDevice().filter(VxlanDevice::hasIpv6).isPresent();
      if (wanted.mesh() && (known == null || !wanted.bridged().equals(known.bridged()))) {
        HostSettings.forMesh(kernel, repairs, ipv6);
      }
      HostRouting routing = new HostRouting(kernel, repairs);
      if (known == null || !wanted.meshDevice().equals(known.meshDevice())) {
        routing.add(wanted);
      }

      List<Correction> commands = new ArrayList<>();
      if (known == null && wanted.mesh()) {
        commands.addAll(MeshPassages.all(is, wanted, port));
      } else if (!wanted.mesh() && (before == null || before.mesh())) {
        // Forwarding ends before the table that confines it.
        repairs.attempt("the host's parameters", () -> MeshIpv6.remove(kernel));
        commands.add(deletion(new TablePlace(0, Mesh.TABLE)));
        commands.add(new Correction("", MeshPassages.removal()));
      }
      if (known == null || !wanted.bridged().equals(known.bridged())) {
        commands.addAll(EngineTable.corrections(wanted.mesh()));
      }
      tables = tables(wanted, is, changes, commands, repairs);
      repairs.run(commands);
      if (repairs.errors().isEmpty()) {
        routing.removeSurplus();
        if (ipv6 && known == null) {
          HostIpv6.forward();
        }
      }
    }
    if (!repairs.errors().isEmpty()) {
      applied.clear();
      throw new IllegalStateException(repairs.errors());
    }
    if (changes.getOrDefault(0L, 0L) != hostChanges) {
      shortcuts.suspect();
    }
    if (shortcuts.align(wanted.gateways(), wanted.addresses(), read)) {
      repairs.differs("the shortcuts of overlay networks were changed");
    }
    Map<Long, Long> written = changes(wanted);
    hostChanges = written.getOrDefault(0L, 0L);
    tables.replaceAll(
        (place, table) ->
            new AppliedTable(
                table.ruleset(), written.getOrDefault(place.pid(), table.changes()), table.sum()));
    applied = tables;
    readSums();
    failed = false;
    return repairs.differences();
  }

  /**
   * Takes the checksums of the host's tables that were just written. Without one, the next rule of
   * the engine has a table replaced, and a connection that begins at that moment is not translated.
   */
  private void readSums() throws InterruptedException {
    List<TablePlace> unread =
        applied.keySet().stream().filter(place -> place.pid() == 0 && !hasSum(place)).toList();
    KernelReading is = read(List.of(), unread);
    if (!unread.isEmpty() && RuleChanges.counts(List.of(0L)).equals(Map.of(0L, hostChanges))) {
      for (TablePlace place : unread) {
        applied.computeIfPresent(
            place, (_, table) -> new AppliedTable(table.ruleset(), hostChanges, is.sum(place)));
      }
    }
  }

  private static void interfaces(WantedNetworks wanted, @Nullable WantedNetworks before) {
    wanted
        .interfaces()
        .forEach(
            (pid, interfaces) -> {
              if (before == null || !interfaces.equals(before.interfaces().get(pid))) {
                interfaces.apply(pid);
              }
            });
  }

  /** Writes the changes of a few elements at once, and adds commands for all other changes. */
  private Map<TablePlace, AppliedTable> tables(
      WantedNetworks wanted,
      KernelReading is,
      Map<Long, Long> changes,
      List<Correction> commands,
      Repairs repairs) {
    RulesetChanges edits = new RulesetChanges();
    Map<TablePlace, AppliedTable> tables = new HashMap<>();
    wanted
        .tables()
        .forEach(
            (place, table) -> {
              AppliedTable old = applied.getOrDefault(place, AppliedTable.NONE);
              long count = changes.getOrDefault(place.pid(), old.changes());
              boolean same = count == old.changes() || isSame(old.sum(), is.sum(place));
              ElementChanges few =
                  same && place.pid() > 0
                      ? edits.ofElements(old.ruleset(), table).orElse(null)
                      : null;
              String text = "";
              if (few == null) {
                text = same ? edits.between(old.ruleset(), table) : table.whole();
              } else if (!few.isEmpty() && few.write(place.pid())) {
                repairs.differs(place.toString());
              } else if (!few.isEmpty()) {
                text = table.whole();
              }
              if (!text.isEmpty()) {
                commands.add(new Correction(difference(place, old, same), place.write(text)));
              }
              tables.put(place, new AppliedTable(table, count, text.isEmpty() ? old.sum() : ""));
            });
    // Containers that have left all networks may run on.
    places.stream()
        .filter(place -> place.pid() > 0 && !tables.containsKey(place))
        .filter(place -> ProcessHandle.of(place.pid()).isPresent())
        .forEach(place -> commands.add(deletion(place)));
    places = Set.copyOf(tables.keySet());
    return tables;
  }

  private static Correction deletion(TablePlace place) {
    return new Correction("", place.in("nft delete table " + place.table()) + " 2>/dev/null");
  }

  private static String difference(TablePlace place, AppliedTable old, boolean same) {
    boolean isNew = old.equals(AppliedTable.NONE);
    // Without a checksum, the change may as well be one of the engine in a table of its own.
    boolean isUnclear = !isNew && !same && place.pid() == 0 && old.sum().isEmpty();
    return isUnclear ? "" : place + (same || isNew ? "" : " was changed");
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
  private List<TablePlace> toCompare(WantedNetworks wanted, Map<Long, Long> changes) {
    return wanted.tables().keySet().stream()
        .filter(this::hasSum)
        .filter(_ -> changes.getOrDefault(0L, hostChanges) != hostChanges)
        .toList();
  }

  private boolean hasSum(TablePlace place) {
    return !applied.getOrDefault(place, AppliedTable.NONE).sum().isEmpty();
  }
}
