package io.skep.diagnosis.health;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Picks the command to suggest for a problem of a host. */
public final class HostRemedies {
  /** An allowlist, because a message may come from another node or quote a last-resort command. */
  private static final List<String> HOST_COMMANDS =
      List.of(
          "systemctl start docker",
          "systemctl restart docker",
          "docker system df",
          "du --inodes -x",
          "dmesg",
          "ss -ltnp",
          "journalctl -u skep-backup",
          "docker swarm unlock",
          "skep move --manager ADDRESS");

  private static final List<String> MANAGER_COMMANDS =
      List.of(
          "skep net check",
          "docker swarm join-token worker",
          "docker swarm join-token manager",
          "docker node ls");

  private HostRemedies() {}

  /** Returns the known command that the message quotes, and where to run it. */
  public static String of(String message, String host) {
    Predicate<String> isQuoted = command -> message.contains('"' + command + '"');
    return Stream.concat(
            HOST_COMMANDS.stream().filter(isQuoted).map(command -> command + "  # on " + host),
            MANAGER_COMMANDS.stream().filter(isQuoted).map(command -> command + "  # on a manager"))
        .findFirst()
        .orElse("skep doctor  # on " + host);
  }

  /** Orders health messages by component. The journal is last if it only awaits a quorum. */
  public static Map<String, String> causesFirst(Map<String, String> components) {
    SequencedMap<String, String> ordered = new LinkedHashMap<>(components);
    String journal = components.getOrDefault("journal", "");
    if (journal.endsWith(ManagerProblems.QUORUM_ADVICE)) {
      ordered.putLast("journal", journal);
    }
    return ordered;
  }

  /** Returns the command for a component of this node that is not ok. */
  public static String suggestedCommand(String name, String message) {
    return switch (name) {
      case "engine" ->
          message.contains("restart it")
              ? "systemctl restart docker  # on this node"
              : "systemctl start docker  # on this node";
      case "leader" -> "systemctl start skep  # on each manager that is down";
      case "duties" -> "journalctl -u skep  # on this node"; // the leader's control loops
      default -> of(message, "this node");
    };
  }
}
