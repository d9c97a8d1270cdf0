package io.skep.agent.network.datapath;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.network.datapath.RulesSnapshot.Section;
import io.skep.agent.network.datapath.RulesSnapshot.TableRef;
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
 * more than most changes do, so they are read only to detect changes by others. A PID identifies a
 * network namespace, and 0 the host's. "Mesh" is the routing mesh; bridged PIDs are the containers
 * on its bridges. A repair with an empty description is not reported. Not thread-safe.
 */
public final class KernelReconciler {

  private final Shortcuts shortcuts = new Shortcuts(); // let overlay frames bypass iptables

  /** The generation of the host's nftables rules after this class last wrote them. */
  private long hostGeneration;

  private Map<TableRef, AppliedTable> applied = new HashMap<>();

  /** The tables that were last written, even if that failed. */
  private Set<TableRef> writtenTables = Set.of();

  /** Whether the last run failed, so that the kernel's state is unknown. */
  private boolean failed;

  /**
   * An nftables table as it was written, and its namespace's nftables generation afterwards. The
   * checksum is empty in a container, or if others changed rules while it was read.
   */
  private record AppliedTable(Ruleset ruleset, long generation, String checksum) {
    static final AppliedTable NONE = new AppliedTable(Ruleset.NONE, 0, "");
  }

  /**
   * Applies the desired settings, and returns the differences that it found. Throws {@link
   * IllegalStateException} with the errors of the kernel or its tools if a change failed.
   *
   * @param before the previous settings; null at first, as an earlier daemon may have left anything
   * @param readKernel whether to check for changes by others, rather than trust the last write
   */
  public List<String> reconcile(
      DesiredNetworks desired,
      @Nullable DesiredNetworks before,
      TunnelKeys keys,
      int vxlanPort,
      boolean readKernel)
      throws InterruptedException, IOException {
    // The settings to update from; null if everything must be compared with the kernel.
    DesiredNetworks baseline =
        !readKernel && !failed && before != null && desired.hasSameStructure(before)
            ? before
            : null;
    Repairs repairs = new Repairs();
    Map<Long, Long> generations = generations(desired);
    RulesSnapshot actual =
        read(
            baseline == null && desired.mesh() ? EnumSet.allOf(Section.class) : List.of(),
            tablesToVerify(desired, generations));
    failed = true;
    Map<TableRef, AppliedTable> tables;
    try (Netlink kernel = Netlink.open(0, Netlink.NETLINK_ROUTE)) {
      configureContainers(desired, before);
      VxlanReconciler devices = new VxlanReconciler(kernel, repairs);
      if (baseline == null) {
        Tunnel previousTunnel = before == null ? Tunnel.NONE : before.tunnel();
        TunnelReconciler.reconcile(kernel, repairs, desired.tunnel(), previousTunnel, keys);
        devices.reconcile(desired.devices(), vxlanPort);
        HostSettings.setNameServerAddress(kernel, repairs, !desired.dnsAddresses().isEmpty());
      } else {
        devices.updateEntries(baseline.devices(), desired.devices());
      }
      boolean ipv6 = desired.meshDevice().filter(VxlanDevice::hasIpv6).isPresent();
      if (desired.mesh()
          && (baseline == null || !desired.bridgedPids().equals(baseline.bridgedPids()))) {
        HostSettings.configureMesh(kernel, repairs, ipv6);
      }
      HostRouting routing = new HostRouting(kernel, repairs);
      if (baseline == null || !desired.meshDevice().equals(baseline.meshDevice())) {
        routing.add(desired);
      }

      List<RepairCommand> commands = new ArrayList<>();
      if (baseline == null && desired.mesh()) {
        commands.addAll(IptablesRules.repairCommands(actual, desired, vxlanPort));
      } else if (!desired.mesh() && (before == null || before.mesh())) {
        // Turns forwarding off before removing the table that restricts it.
        repairs.applyUnlogged("the host's parameters", () -> MeshIpv6.remove(kernel));
        commands.add(deleteCommand(new TableRef(0, RoutingMesh.TABLE)));
        commands.add(new RepairCommand("", IptablesRules.removalScript()));
      }
      if (baseline == null || !desired.bridgedPids().equals(baseline.bridgedPids())) {
        commands.addAll(EngineNftablesRule.repairCommands(desired.mesh()));
      }
      tables = updateTables(desired, actual, generations, commands, repairs);
      repairs.run(commands);
      if (repairs.errors().isEmpty()) {
        routing.removeObsolete();
        if (ipv6 && baseline == null) {
          HostIpv6.enableForwarding();
        }
      }
    }
    if (!repairs.errors().isEmpty()) {
      applied.clear();
      throw new IllegalStateException(repairs.errors());
    }
    if (generations.getOrDefault(0L, 0L) != hostGeneration) {
      shortcuts.markPossiblyChanged();
    }
    if (shortcuts.reconcile(desired.gateways(), desired.addresses(), readKernel)) {
      repairs.recordDifference("the shortcuts of overlay networks were changed");
    }
    Map<Long, Long> generationsAfter = generations(desired);
    hostGeneration = generationsAfter.getOrDefault(0L, 0L);
    tables.replaceAll(
        (ref, table) ->
            new AppliedTable(
                table.ruleset(),
                generationsAfter.getOrDefault(ref.pid(), table.generation()),
                table.checksum()));
    applied = tables;
    recordChecksums();
    failed = false;
    return repairs.differences();
  }

  /**
   * Records the checksums of newly written host tables. Without one, the engine's next rule change
   * would force a rewrite of the table, and a connection that starts just then would miss its DNAT.
   */
  private void recordChecksums() throws InterruptedException {
    List<TableRef> unread =
        applied.keySet().stream().filter(ref -> ref.pid() == 0 && !hasChecksum(ref)).toList();
    RulesSnapshot actual = read(List.of(), unread);
    if (!unread.isEmpty()
        && RuleChanges.generations(List.of(0L)).equals(Map.of(0L, hostGeneration))) {
      for (TableRef ref : unread) {
        applied.computeIfPresent(
            ref,
            (_, table) -> new AppliedTable(table.ruleset(), hostGeneration, actual.checksum(ref)));
      }
    }
  }

  private static void configureContainers(
      DesiredNetworks desired, @Nullable DesiredNetworks before) {
    desired
        .interfaces()
        .forEach(
            (pid, interfaces) -> {
              if (before == null || !interfaces.equals(before.interfaces().get(pid))) {
                interfaces.apply(pid);
              }
            });
  }

  /** Applies small element changes directly over netlink, and adds commands for all the rest. */
  private Map<TableRef, AppliedTable> updateTables(
      DesiredNetworks desired,
      RulesSnapshot actual,
      Map<Long, Long> generations,
      List<RepairCommand> commands,
      Repairs repairs) {
    RulesetDiffCache diffs = new RulesetDiffCache();
    Map<TableRef, AppliedTable> tables = new HashMap<>();
    desired
        .tables()
        .forEach(
            (ref, table) -> {
              AppliedTable old = applied.getOrDefault(ref, AppliedTable.NONE);
              long currentGeneration = generations.getOrDefault(ref.pid(), old.generation());
              // A table that others have changed is replaced; any other gets only the difference.
              boolean untouched =
                  currentGeneration == old.generation()
                      || isSameChecksum(old.checksum(), actual.checksum(ref));
              ElementChanges elementChanges =
                  untouched && ref.pid() > 0
                      ? diffs.elementChanges(old.ruleset(), table).orElse(null)
                      : null;
              String script = "";
              if (elementChanges == null) {
                script =
                    untouched ? diffs.updateScript(old.ruleset(), table) : table.replaceScript();
              } else if (!elementChanges.isEmpty() && elementChanges.write(ref.pid())) {
                repairs.recordDifference(ref.toString());
              } else if (!elementChanges.isEmpty()) {
                script = table.replaceScript();
              }
              if (!script.isEmpty()) {
                commands.add(
                    new RepairCommand(
                        describeDifference(ref, old, untouched), ref.loadCommand(script)));
              }
              tables.put(
                  ref,
                  new AppliedTable(
                      table, currentGeneration, script.isEmpty() ? old.checksum() : ""));
            });
    // A container that has left all networks may still run, so its table must be deleted.
    writtenTables.stream()
        .filter(ref -> ref.pid() > 0 && !tables.containsKey(ref))
        .filter(ref -> ProcessHandle.of(ref.pid()).isPresent())
        .forEach(ref -> commands.add(deleteCommand(ref)));
    writtenTables = Set.copyOf(tables.keySet());
    return tables;
  }

  private static RepairCommand deleteCommand(TableRef ref) {
    return new RepairCommand(
        "", ref.inNamespace("nft delete table " + ref.table()) + " 2>/dev/null");
  }

  private static String describeDifference(TableRef ref, AppliedTable old, boolean untouched) {
    boolean isNew = old.equals(AppliedTable.NONE);
    // Without a checksum, the change may just be the engine's, in one of its own tables.
    boolean isUnclear = !isNew && !untouched && ref.pid() == 0 && old.checksum().isEmpty();
    return isUnclear ? "" : ref + (untouched || isNew ? "" : " was changed");
  }

  private static boolean isSameChecksum(String before, String now) {
    return !before.isEmpty() && before.equals(now);
  }

  private static Map<Long, Long> generations(DesiredNetworks desired) {
    List<Long> pids = desired.tables().keySet().stream().map(TableRef::pid).toList();
    return pids.isEmpty() ? Map.of() : RuleChanges.generations(pids);
  }

  private RulesSnapshot read(Collection<Section> sections, Collection<TableRef> tables)
      throws InterruptedException {
    return sections.isEmpty() && tables.isEmpty()
        ? RulesSnapshot.NONE
        : RulesSnapshot.parse(Shell.run(RulesSnapshot.script(sections, tables)).text());
  }

  /**
   * Returns the host's tables whose checksums must be compared, as others such as the engine also
   * change rules there. In a container nobody else does, so any change triggers a rewrite.
   */
  private List<TableRef> tablesToVerify(DesiredNetworks desired, Map<Long, Long> generations) {
    return desired.tables().keySet().stream()
        .filter(this::hasChecksum)
        .filter(_ -> generations.getOrDefault(0L, hostGeneration) != hostGeneration)
        .toList();
  }

  private boolean hasChecksum(TableRef ref) {
    return !applied.getOrDefault(ref, AppliedTable.NONE).checksum().isEmpty();
  }
}
