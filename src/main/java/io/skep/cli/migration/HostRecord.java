package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.migration.Stage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far this host has come, so that an interrupted command can go on.
 *
 * @param file the saved swarm; empty unless this is the manager that moves first
 * @param membership the section {@code Swarm} of the engine's info, from before the move
 * @param attachments those of plain containers that are still to be made again
 * @param sendsLogins whether the services get the user's registry logins
 * @param firstManager the address of the manager that moves first; null on that manager, and in a
 *     record of release 0.4
 */
record HostRecord(
    Stage stage,
    String file,
    JsonNode membership,
    List<PlainContainers.Attachment> attachments,
    boolean sendsLogins,
    @Nullable String firstManager) {

  HostRecord(Stage stage, String file, JsonNode membership) {
    this(stage, file, membership, List.of(), false, null);
  }

  HostRecord withLogins() {
    return new HostRecord(stage, file, membership, attachments, true, firstManager);
  }

  HostRecord at(Stage next) {
    return new HostRecord(next, file, membership, attachments, sendsLogins, firstManager);
  }

  HostRecord with(List<PlainContainers.Attachment> others) {
    return new HostRecord(stage, file, membership, others, sendsLogins, firstManager);
  }

  boolean movesFirst() {
    return !file.isEmpty();
  }
}
