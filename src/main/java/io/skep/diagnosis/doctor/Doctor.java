package io.skep.diagnosis.doctor;

import io.skep.diagnosis.health.ComponentHealth;
import io.skep.diagnosis.health.ExaminedNode;
import io.skep.leader.DutyStatus;
import io.skep.model.SnapEngine;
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

/**
 * Runs {@code skep doctor}: the node's health check, plus checks for problems that are not fatal
 * yet, but need an operator.
 *
 * @param warnings about the settings
 * @param threads must allow blocking
 */
public record Doctor(List<String> warnings, Path dataDir, Executor threads) {

  /** Queries the Docker engine; blocks. */
  public interface EngineSource {
    EngineState describe() throws IOException;
  }

  /**
   * What the Docker engine reports about itself.
   *
   * @param inSwarm whether it is a node of a Docker swarm
   * @param directories its data directory and its image directory
   */
  public record EngineState(String version, boolean inSwarm, List<Path> directories) {}

  /**
   * Runs all checks; blocks.
   *
   * @param parts the status of each component of the health check, by name
   * @param membership the node's swarm state, as {@code docker info} shows it
   */
  public List<Check> examine(
      Map<String, String> parts,
      String membership,
      EngineSource engine,
      Optional<? extends ExaminedNode> node)
      throws InterruptedException {
    List<Check> checks = new ArrayList<>();
    parts.forEach(
        (name, words) ->
            checks.add(
                words.equals(ComponentHealth.OK)
                    ? well(name, membership, engine, node)
                    : Check.error(name, words)));
    warnings.forEach(words -> checks.add(Check.warning("settings", words)));
    checks.add(HostChecks.kernel(node));
    if (!parts.containsKey("disk")) {
      checks.add(HostChecks.disk("disk", dataDir));
    }
    if (node.isPresent()) {
      checks.addAll(inSwarm(node.get()));
    }
    return checks;
  }

  /** Checks how fast the event log grows, if this node is a manager; blocks. */
  public Optional<Check> growth(Optional<? extends ExaminedNode> node, boolean naming) {
    return node.flatMap(ExaminedNode::asManager)
        .map(manager -> LogChecks.growth(manager.outlook().get(), naming));
  }

  private List<Check> inSwarm(ExaminedNode node) throws InterruptedException {
    List<Check> checks = new ArrayList<>();
    checks.add(HostChecks.ports(node, threads));
    checks.addAll(NetworkChecks.ofWorker(node));
    checks.addAll(PluginChecks.of(node));
    node.asManager()
        .ifPresent(
            manager -> {
              if (manager.view().cluster() != null) {
                checks.addAll(
                    SwarmChecks.of(
                        manager.view(), node.withoutGossip(manager.view()), Instant.now()));
                checks.addAll(UpgradeChecks.of(manager.view()));
                checks.addAll(DataChecks.of(manager.view()));
                checks.addAll(NetworkChecks.ofSubnets(manager.view()));
              }
              checks.addAll(CassandraChecks.of(manager.journal()));
              if (manager.duties().isEmpty()) {
                checks.add(
                    Check.ok(
                        "duties",
                        "The leader runs them: run \"skep doctor\" on the one in \"docker node"
                            + " ls\"."));
              }
              manager.duties().stream()
                  .filter(DutyStatus::isWaiting)
                  .forEach(
                      duty ->
                          checks.add(Check.warning("duties", duty.name() + ": " + duty.detail())));
            });
    return checks;
  }

  private Check well(
      String part, String membership, EngineSource engine, Optional<? extends ExaminedNode> node) {
    return switch (part) {
      case "engine" -> engine(engine);
      case "disk" -> HostChecks.disk(part, dataDir);
      case "swarm" -> Check.ok(part, membership);
      case "certificate" ->
          Check.ok(part, node.map(own -> "until " + own.credentials().notAfter()).orElse(""));
      default -> Check.ok(part, "");
    };
  }

  private Check engine(EngineSource source) {
    try {
      EngineState engine = source.describe();
      Optional<String> snap =
          engine.directories().stream()
              .limit(1)
              .flatMap(root -> SnapEngine.refusal(root.toString()).stream())
              .findFirst();
      if (snap.isPresent()) {
        return Check.error("engine", snap.get());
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
              .min(Comparator.comparingLong(folder -> folder.toFile().getUsableSpace()))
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
