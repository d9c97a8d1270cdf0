package io.skep.node;

import io.skep.journal.raft.RaftJournal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Builds the error for a damaged file in a node's swarm directory, with recovery steps. */
public final class DamagedFiles {
  private DamagedFiles() {}

  /** Returns a one-line error; {@code problem} says in a few words what is wrong with the file. */
  public static StartupException error(Path swarmDir, Path file, String problem) {
    String damage = "%s is damaged (%s). ".formatted(file, problem.replaceAll("\\s+", " "));
    return new StartupException(
        damage
            + recoverySteps(swarmDir)
            + " See \"A file is damaged\" in docs/troubleshooting.md.");
  }

  /** Returns the error for a file that cannot be read. A permission error is not damage. */
  static StartupException error(Path swarmDir, Path file, Exception failure) {
    Throwable cause = failure instanceof UncheckedIOException io ? io.getCause() : failure;
    if (cause instanceof AccessDeniedException) {
      return new StartupException(file + ": permission denied", failure);
    }
    StartupException error =
        error(swarmDir, file, isEmpty(file) ? "it is empty" : "it cannot be read");
    error.addSuppressed(failure);
    return error;
  }

  private static boolean isEmpty(Path file) {
    return Files.isRegularFile(file) && file.toFile().length() == 0;
  }

  /**
   * Returns the recovery steps for this node's role. They delete nothing, and remove the old node
   * last, because its tasks would otherwise start elsewhere without the volumes of this host.
   */
  private static String recoverySteps(Path swarmDir) {
    String setAside = "\"mv -T %1$s %1$s.damaged\"".formatted(swarmDir);
    Optional<SwarmState> state = SwarmStateCopy.tryRead(swarmDir);
    String node = state.map(known -> known.nodeId().value()).orElse("NODE");
    if (!state
        .map(SwarmState::isManager)
        .orElse(Files.exists(JournalLocation.journalDir(swarmDir)))) {
      return "This node is a worker: run %s here, start the daemon, and join with the command that \"docker swarm join-token worker\" prints on a manager."
          .formatted(setAside);
    }
    String restore =
        "run %s and \"skep restore FILE --key-file KEY --to %s %s --take-over\" with the latest backup, and start the daemon."
            .formatted(
                setAside,
                swarmDir.getParent(),
                state.map(DamagedFiles::addressOptions).orElse("--advertise-addr ADDRESS"));
    String replace =
        "Then run %s here, start the daemon, and join with the command that \"docker swarm join-token manager\" prints there. Only after that run \"docker node rm --force %s\" there, so that tasks stay with this host's volumes."
            .formatted(setAside, node);
    String demote =
        "if the other managers have a leader, run on one of them \"docker node demote %s\". %s"
            .formatted(node, replace);
    // Without a readable state, assume that the manager has joined the Raft group.
    boolean isRaftMember = state.map(SwarmState::member).orElse(true);
    return switch (isRaftMember ? managerCount(swarmDir) : 0) {
      case 0 -> "This node is a manager: " + demote + " Only if it is the last manager, " + restore;
      case 1 -> "This node is the only manager: " + restore;
      case 2 ->
          "This node is one of two managers: run on the other one \"docker swarm init --force-new-cluster\". "
              + replace;
      default -> "This node is one of several managers: " + demote;
    };
  }

  /** Returns the options that keep the manager's old address, where the workers look for it. */
  private static String addressOptions(SwarmState state) {
    return state.listenPort() == AdvertiseAddress.DEFAULT_PORT
        ? "--advertise-addr " + state.controlAddress()
        : "--advertise-addr " + state.controlAddress() + " --listen-addr " + state.listenAddress();
  }

  /** The last known size of the Raft group; 0 if that cannot be read either. */
  private static int managerCount(Path swarmDir) {
    try {
      return RaftJournal.memberCount(JournalLocation.journalDir(swarmDir));
    } catch (IOException unknown) {
      return 0;
    }
  }
}
