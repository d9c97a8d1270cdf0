package io.skep.diagnosis.doctor;

import io.skep.diagnosis.conditions.ExaminedManager;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.diagnosis.health.ComponentHealth;
import io.skep.leader.DutyStatus;
import io.skep.model.SnapEngine;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs {@code skep doctor}: the node's health check, plus checks for problems that are not fatal
 * yet, but need an operator. "Duties" are the leader's control loops. The executor must allow
 * blocking.
 */
public record Doctor(List<String> settingsWarnings, Path dataDir, Executor executor) {

  /** Queries the Docker engine; blocks. */
  public interface EngineSource {
    EngineState describe() throws IOException;
  }

  /** The engine's version, whether it is in a Docker swarm, and its data and image directories. */
  public record EngineState(String version, boolean inSwarm, List<Path> directories) {}

  /**
   * Runs all checks; blocks. {@code components} has the health check's status of each component,
   * and {@code membership} is the node's swarm state, as {@code docker info} shows it.
   */
  public List<Check> examine(
      Map<String, String> components,
      String membership,
      EngineSource engine,
      Optional<? extends ExaminedNode> node)
      throws InterruptedException {
    List<Check> checks = new ArrayList<>();
    components.forEach(
        (name, message) ->
            checks.add(
                message.equals(ComponentHealth.OK)
                    ? checkHealthyComponent(name, membership, engine, node)
                    : Check.error(name, message)));
    settingsWarnings.forEach(message -> checks.add(Check.warning("settings", message)));
    checks.add(HostChecks.kernel(node));
    if (!components.containsKey("disk")) {
      checks.add(HostChecks.disk("disk", dataDir));
    }
    if (node.isPresent()) {
      checks.addAll(swarmChecks(node.get()));
    }
    boolean hasLeader =
        components.getOrDefault("leader", ComponentHealth.OK).equals(ComponentHealth.OK);
    return hasLeader || node.flatMap(ExaminedNode::asManager).isEmpty()
        ? checks
        : SwarmChecks.withoutLeader(checks);
  }

  /** Checks how fast the event log grows, if this node is a manager; blocks. */
  public Optional<Check> checkLogGrowth(
      Optional<? extends ExaminedNode> node, boolean showServiceNames) {
    return node.flatMap(ExaminedNode::asManager)
        .map(manager -> LogChecks.checkGrowth(manager.diskForecast().get(), showServiceNames));
  }

  private List<Check> swarmChecks(ExaminedNode node) throws InterruptedException {
    List<Check> checks = new ArrayList<>();
    checks.add(HostChecks.ports(node, executor));
    checks.addAll(NetworkChecks.ofWorker(node));
    checks.addAll(isolated("plugins", () -> PluginChecks.of(node)));
    node.asManager().ifPresent(manager -> checks.addAll(managerChecks(node, manager)));
    return checks;
  }

  private static List<Check> managerChecks(ExaminedNode node, ExaminedManager manager) {
    List<Check> checks = new ArrayList<>();
    SwarmView view = manager.view();
    if (view.cluster() != null) {
      checks.addAll(SwarmChecks.of(view, node.gossipIsolatedNodes(view), Instant.now()));
      SwarmChecks.dailyBackup(view, node.backups()).ifPresent(checks::add);
      checks.addAll(UpgradeChecks.of(view));
      checks.addAll(DataChecks.of(view));
      checks.addAll(NetworkChecks.subnetOverlapWarnings(view));
    }
    checks.addAll(isolated("cassandra", () -> CassandraChecks.of(manager.journal())));
    if (manager.duties().isEmpty()) {
      checks.add(
          Check.ok(
              "duties",
              "The leader runs them: run \"skep doctor\" on the one in \"docker node ls\"."));
    }
    manager.duties().stream()
        .filter(DutyStatus::isWaiting)
        .forEach(duty -> checks.add(Check.warning("duties", duty.name() + ": " + duty.detail())));
    return checks;
  }

  /** Runs checks that call another program, whose failure must not hide the other checks. */
  private static List<Check> isolated(String name, Supplier<List<Check>> checks) {
    try {
      return checks.get();
    } catch (RuntimeException e) {
      return List.of(Check.error(name, "This could not be checked: " + e.getMessage()));
    }
  }

  private Check checkHealthyComponent(
      String component,
      String membership,
      EngineSource engine,
      Optional<? extends ExaminedNode> node) {
    return switch (component) {
      case "engine" -> checkEngine(engine);
      case "disk" -> HostChecks.disk(component, dataDir);
      case "swarm" -> Check.ok(component, membership);
      case "certificate" ->
          Check.ok(
              component, node.map(member -> "until " + member.credentials().notAfter()).orElse(""));
      default -> Check.ok(component, "");
    };
  }

  private Check checkEngine(EngineSource source) {
    try {
      EngineState engine = source.describe();
      Optional<String> snapProblem = // Docker installed as a snap is unsupported
          engine.directories().stream()
              .limit(1)
              .flatMap(root -> SnapEngine.refusal(root.toString()).stream())
              .findFirst();
      if (snapProblem.isPresent()) {
        return Check.error("engine", snapProblem.get());
      }
      if (engine.inSwarm()) {
        return Check.warning(
            "engine",
            "The engine is itself in a Docker swarm, which uses the same ports. To move that"
                + " swarm to Skep, run \"skep migrate plan\" on one of its managers.");
      }
      Check space =
          engine.directories().stream()
              .filter(Files::exists)
              .min(Comparator.comparingLong(directory -> directory.toFile().getUsableSpace()))
              .map(fullest -> HostChecks.disk("engine", fullest))
              .orElseGet(() -> Check.ok("engine", ""));
      return new Check(
          "engine", space.status(), "Docker " + engine.version() + ". " + space.detail());
    } catch (IOException | CompletionException e) {
      return Check.error(
          "engine",
          "The engine does not describe itself ("
              + e.getMessage()
              + "): run \"systemctl restart docker\".");
    }
  }
}
