package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.migration.Stage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This host's stored progress in a migration from Docker Swarm, so that an interrupted command can
 * resume. The "first manager" is the one that made the plan and migrates before the other hosts.
 *
 * @param file the path of the {@link SavedSwarm}; empty except on the first manager
 * @param membership the {@code Swarm} section of {@code docker info} from before the migration
 * @param attachments the swarm networks to which non-task containers must still be reconnected
 * @param sendsLogins whether the services get the user's registry credentials
 * @param firstManager its address; null on that manager itself, and in a record of release 0.4
 */
record HostRecord(
    Stage stage,
    String file,
    JsonNode membership,
    List<StandaloneContainers.Attachment> attachments,
    boolean sendsLogins,
    @Nullable String firstManager) {

  HostRecord(Stage stage, String file, JsonNode membership) {
    this(stage, file, membership, List.of(), false, null);
  }

  HostRecord withRegistryLogins() {
    return new HostRecord(stage, file, membership, attachments, true, firstManager);
  }

  HostRecord withStage(Stage next) {
    return new HostRecord(next, file, membership, attachments, sendsLogins, firstManager);
  }

  HostRecord withAttachments(List<StandaloneContainers.Attachment> others) {
    return new HostRecord(stage, file, membership, others, sendsLogins, firstManager);
  }

  boolean holdsPlan() {
    return !file.isEmpty();
  }
}
