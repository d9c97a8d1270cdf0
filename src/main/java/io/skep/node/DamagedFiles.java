package io.skep.node;

import io.skep.journal.raft.RaftJournal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Says that a file of a swarm's directory is damaged, and how this node gets back without it. */
public final class DamagedFiles {
  private DamagedFiles() {}

  /**
   * Returns an error of one line.
   *
   * @param swarm the swarm's directory
   * @param what what is wrong with the file, in a few words
   */
  public static StartupException error(Path swarm, Path file, String what) {
    String damage = "%s is damaged (%s). ".formatted(file, what.replaceAll("\\s+", " "));
    return new StartupException(
        damage + remedy(swarm) + " See \"A file is damaged\" in docs/troubleshooting.md.");
  }

  /** The same for a file that does not parse. An error of permissions is no damage. */
  static StartupException error(Path swarm, Path file, Exception failure) {
    Throwable cause = failure instanceof UncheckedIOException io ? io.getCause() : failure;
    if (cause instanceof AccessDeniedException) {
      return new StartupException(file + ": permission denied", failure);
    }
    StartupException error =
        error(swarm, file, isEmpty(file) ? "it is empty" : "it cannot be read");
    error.addSuppressed(failure);
    return error;
  }

  private static boolean isEmpty(Path file) {
    return Files.isRegularFile(file) && file.toFile().length() == 0;
  }

  /**
   * Nothing is deleted. The old node is removed last, or its tasks would start elsewhere without
   * the volumes of this host.
   */
  private static String remedy(Path swarm) {
    String setAside = "\"mv -T %1$s %1$s.damaged\"".formatted(swarm);
    Optional<SwarmState> state = StateCopy.readable(swarm);
    String node = state.map(known -> known.nodeId().value()).orElse("NODE");
    if (!state.map(SwarmState::isManager).orElse(Files.exists(JournalPlace.folder(swarm)))) {
      return "This node is a worker: run %s here, start the daemon, and join with the command that \"docker swarm join-token worker\" prints on a manager."
          .formatted(setAside);
    }
    String restore =
        "run %s and \"skep restore FILE --key-file KEY --to %s %s --take-over\" with the latest backup, and start the daemon."
            .formatted(
                setAside,
                swarm.getParent(),
                state.map(DamagedFiles::addresses).orElse("--advertise-addr ADDRESS"));
    String replace =
        "Then run %s here, start the daemon, and join with the command that \"docker swarm join-token manager\" prints there. Only after that run \"docker node rm --force %s\" there, so that tasks stay with this host's volumes."
            .formatted(setAside, node);
    String demote =
        "if the other managers have a leader, run on one of them \"docker node demote %s\". %s"
            .formatted(node, replace);
    boolean isMember = state.map(SwarmState::member).orElse(true);
    return switch (isMember ? managers(swarm) : 0) {
      case 0 -> "This node is a manager: " + demote + " Only if it is the last manager, " + restore;
      case 1 -> "This node is the only manager: " + restore;
      case 2 ->
          "This node is one of two managers: run on the other one \"docker swarm init --force-new-cluster\". "
              + replace;
      default -> "This node is one of several managers: " + demote;
    };
  }

  /** Workers look for their manager where it was. */
  private static String addresses(SwarmState state) {
    return state.listenPort() == AdvertiseAddress.DEFAULT_PORT
        ? "--advertise-addr " + state.advertised()
        : "--advertise-addr " + state.advertised() + " --listen-addr " + state.listenAddress();
  }

  /** The size of the Raft group as this manager knew it last; 0 if that is lost too. */
  private static int managers(Path swarm) {
    try {
      return RaftJournal.members(JournalPlace.folder(swarm));
    } catch (IOException unknown) {
      return 0;
    }
  }
}
