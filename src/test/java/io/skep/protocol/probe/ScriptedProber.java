package io.skep.protocol.probe;

import io.skep.protocol.probe.TaskProbe.Liveness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A prober whose hosts reply as a test says. */
public final class ScriptedProber implements TaskProber {
  private final Map<String, Reply> replies = new HashMap<>();
  private final Map<String, Liveness> findings = new HashMap<>();
  private final Map<String, List<String>> asked = new HashMap<>();

  /** Sets what comes from a node from now on. */
  public void replies(String node, Reply reply) {
    replies.put(node, reply);
  }

  /** Adds a finding to the result of the next call. */
  public void find(String task, Liveness finding) {
    findings.put(task, finding);
  }

  /** The tasks that the last call has asked for, by node. */
  public Map<String, List<String>> asked() {
    return Map.copyOf(asked);
  }

  @Override
  public Map<String, Liveness> poll(Set<String> nodes, Function<String, Optional<Target>> targets) {
    asked.clear();
    nodes.forEach(node -> targets.apply(node).ifPresent(to -> asked.put(node, to.tasks())));
    Map<String, Liveness> arrived = Map.copyOf(findings);
    findings.clear();
    return arrived;
  }

  @Override
  public Reply lastReply(String node) {
    return replies.getOrDefault(node, Reply.NONE);
  }

  @Override
  public void close() {
    asked.clear();
  }
}
