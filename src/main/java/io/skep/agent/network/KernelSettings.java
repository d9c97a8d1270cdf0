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
 * Makes the kernel's devices, routes and firewall rules match the desired ones. Reading them costs
 * more than most changes do, so they are read only to detect changes by others. Not thread-safe.
 */
final class KernelSettings {

  private final Shortcuts shortcuts = new Shortcuts();

  /** The generation of the host's nftables rules after this class last wrote them. */
  private long hostChanges;

  private Map<TablePlace, AppliedTable> applied = new HashMap<>();

  /** The tables that were last written, even if that failed. */
  private Set<TablePlace> places = Set.of();

  /** Whether the last run failed, so that the kernel's state is unknown. */
  private boolean failed;

  /**
   * An nftables table as it was written.
   *
   * @param changes the nftables generation of its namespace afterwards; see {@link RuleChanges}
   * @param sum its checksum; empty in a container, or if others changed rules while it was read
   */
  private record AppliedTable(Ruleset ruleset, long changes, String sum) {
    static final AppliedTable NONE = new AppliedTable(Ruleset.NONE, 0, "");
  }

  /**
   * Applies the desired settings, and returns the differences that it found.
   *
   * @param before the previous desired settings; null at first, as an earlier daemon may have left
   *     anything
   * @param read whether to check for changes by others, rather than trust the last write
   * @throws IllegalStateException with the errors of the kernel or its tools if a change failed
   */
  List<String> align(
      WantedNetworks wanted,
      @Nullable WantedNetworks before,
      TunnelKeys keys,
      int port,
      boolean read)
      throws InterruptedException, IOException {
    // Not null if an incremental update is enough.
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
        // Turns forwarding off before removing the table that restricts it.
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
   * Records the checksums of newly written host tables. Without one, the engine's next rule change
   * would force a rewrite of the table, and a connection that starts just then would miss its DNAT.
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

  /** Applies small element changes directly over netlink, and adds commands for all the rest. */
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
    // A container that has left all networks may still run, so its table must be deleted.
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
    // Without a checksum, the change may just be the engine's, in one of its own tables.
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
        : KernelReading.parse(Shell.run(KernelReading.script(sections, tables)).text());
  }

  /**
   * Returns the host's tables whose checksums must be compared, as others such as the engine also
   * change rules there. In a container nobody else does, so any change triggers a rewrite.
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
