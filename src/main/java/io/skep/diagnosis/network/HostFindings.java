package io.skep.diagnosis.network;

import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.HostReport;
import io.skep.protocol.HostReport.Blocked;
import io.skep.protocol.HostReport.OldNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns a node's report about its host's network setup into findings with remedies. */
public final class HostFindings {
  private static final String FIREWALL_DOCS = "docs/firewalls.md";
  private static final int MAX_NAMES = 10;
  private static final Pattern SHELL_SAFE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]*");

  private HostFindings() {}

  /** Returns the findings in the reply of the node with this display name and ID. */
  public static NetworkReport of(String node, NodeId id, AgentAnswer answer) {
    if (!(answer instanceof HostReport report)) {
      String reason =
          answer instanceof AgentAnswer.Unable unable ? unable.reason() : "wrong answer";
      return new NetworkReport(
          1,
          List.of(),
          List.of(
              finding(node, "its host was not checked: " + reason, "see the log of its daemon")),
          List.of());
    }
    List<NetworkFault> faults = new ArrayList<>();
    if (!report.problem().isEmpty()) {
      faults.add(
          finding(
              node,
              "cannot apply its network settings, so new tasks wait: " + report.problem(),
              "once that is mended, the node goes on by itself"));
    }
    if (!report.heldPorts().isEmpty()) {
      faults.add(
          finding(
              node,
              "another program holds the published port " + abbreviate(report.heldPorts()),
              "stop that program (ss -tulpn names it), or publish another port"));
    }
    report.blocked().forEach(each -> faults.add(blocked(node, each)));
    return new NetworkReport(
        1,
        faults,
        report.unchecked().stream() // why firewalls were not probed
            .map(why -> finding(node, why, "compare its rules with " + FIREWALL_DOCS))
            .toList(),
        report.oldNetworks().stream().map(network -> oldLayout(node, id, network)).toList());
  }

  static NetworkFault notUpgraded(String node, Release release, String subject) {
    return finding(
        node,
        "is not upgraded yet (Skep %s), so %s not checked".formatted(release.version(), subject),
        "upgrade it: docs/upgrading.md");
  }

  private static NetworkFault blocked(String node, Blocked blocked) {
    return finding(
        node,
        blocked.problem(),
        blocked.command().isEmpty()
            ? "let it pass as " + FIREWALL_DOCS + " describes"
            : onNode(node, blocked.command()));
  }

  /** Explains how to convert a network with Skep 0.2.0's layout: its gateway is on the host. */
  private static NetworkFault oldLayout(String node, NodeId id, OldNetwork network) {
    StringBuilder problem = new StringBuilder("network " + network.name() + " has the old layout");
    List<String> steps = new ArrayList<>();
    if (!network.tasks().isEmpty()) {
      problem.append("; tasks: ").append(abbreviate(network.tasks()));
      steps.add("docker node update --availability drain " + id);
      steps.add("wait until its tasks have stopped");
    }
    if (!network.containers().isEmpty()) {
      problem.append("; plain containers: ").append(abbreviate(network.containers()));
      steps.add(
          onNode(
              node,
              commandPerContainer("disconnect", network)
                  + " && "
                  + commandPerContainer("connect", network)));
    }
    if (!network.tasks().isEmpty()) {
      steps.add("docker node update --availability active " + id);
    }
    if (steps.isEmpty()) {
      steps.add("disconnect any stopped containers; the next container that joins makes it anew");
    }
    return finding(node, problem.toString(), String.join("; ", steps));
  }

  private static String commandPerContainer(String verb, OldNetwork network) {
    return network.containers().stream()
        .map(
            container ->
                "docker network %s %s %s"
                    .formatted(verb, shellQuote(network.name()), shellQuote(container)))
        .collect(Collectors.joining(" && "));
  }

  static String onNode(String node, String command) {
    return "on " + node + ": " + command;
  }

  static String shellQuote(String name) {
    return SHELL_SAFE.matcher(name).matches() ? name : "'" + name.replace("'", "'\\''") + "'";
  }

  static String abbreviate(List<String> names) {
    String first = names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
    return names.size() > MAX_NAMES
        ? first + " and " + (names.size() - MAX_NAMES) + " more"
        : first;
  }

  /** Strips control characters, because the problem may quote a program's output. */
  static NetworkFault finding(String node, String problem, String remedy) {
    return new NetworkFault(
        node, "", problem.replaceAll("[\\s\\p{Cc}\\p{Cf}]+", " ").strip(), remedy);
  }
}
