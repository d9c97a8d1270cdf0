package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.Principal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The identity under which requests on a container's API socket run. A "passed" socket is one that
 * is mounted into a container that is not a task; it acts for the client that created the
 * container.
 *
 * @param role for a task, its role, or null for all rights; other clients have their usual rights
 * @param credential the fingerprint of the token or certificate that must still be valid; empty if
 *     the client needed none
 */
record SocketOwner(Principal client, @Nullable String role, String credential) {
  static final String CREATOR_LABEL = "io.skep.passed.creator";
  static final String CREDENTIAL_LABEL = "io.skep.passed.credential";
  private static final String TASK_LABEL = "io.skep.passed.task";
  private static final String ROLE_LABEL = "io.skep.passed.role";
  private static final String SOCKET_FILE = "task.sock";

  /** Returns the owner of a container's passed socket, given its entry in the engine's list. */
  static Optional<SocketOwner> of(JsonNode container) {
    JsonNode labels = container.path("Labels");
    Principal task = Principal.task(labels.path(TASK_LABEL).asText());
    Principal creator = Principal.parse(labels.path(CREATOR_LABEL).asText());
    // Check the mount too: any creator can set labels, but such a mount needs privileges.
    return Stream.of(
            new SocketOwner(task, labels.path(ROLE_LABEL).textValue(), ""),
            new SocketOwner(creator, null, labels.path(CREDENTIAL_LABEL).asText()))
        .filter(owner -> owner.isMountedBy(container))
        .findFirst();
  }

  static boolean isPassedSocket(String path) {
    return path.matches(".*/skep/passed/[0-9a-f-]{36}/task\\.sock");
  }

  /** Sets the labels from which a restarted daemon learns the owner of a container's socket. */
  void writeLabels(ObjectNode labels) {
    labels.remove(List.of(TASK_LABEL, ROLE_LABEL, CREATOR_LABEL, CREDENTIAL_LABEL));
    if (!client.isTask()) {
      labels.put(CREATOR_LABEL, client.toString()).put(CREDENTIAL_LABEL, credential);
      return;
    }
    labels.put(TASK_LABEL, client.name());
    if (role != null) {
      labels.put(ROLE_LABEL, role);
    }
  }

  /** The name of the socket's directory: a hash, because socket paths are limited in length. */
  String directoryName() {
    String text = client + " " + (client.isTask() ? role : credential);
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** The socket's path relative to the directory of all passed sockets. */
  String relativeSocketPath() {
    return directoryName() + "/" + SOCKET_FILE;
  }

  boolean isMountedBy(JsonNode container) {
    String suffix = "/passed/" + relativeSocketPath();
    return container.path("Mounts").findValuesAsText("Source").stream()
        .anyMatch(source -> source.endsWith(suffix));
  }
}
