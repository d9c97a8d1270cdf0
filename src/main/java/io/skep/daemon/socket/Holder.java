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
 * In whose name the clients of a socket act.
 *
 * @param role of a task; null for all rights. Any other client has the rights of its grants
 * @param credential the fingerprint of the token or certificate that must still be valid; empty if
 *     the client needed none
 */
record Holder(Principal client, @Nullable String role, String credential) {
  static final String CREATOR = "io.skep.passed.creator";
  static final String CREDENTIAL = "io.skep.passed.credential";
  private static final String TASK = "io.skep.passed.task";
  private static final String ROLE = "io.skep.passed.role";
  private static final String FILE = "task.sock";

  /** Returns the holder of the socket that was passed to an element of the engine's list. */
  static Optional<Holder> of(JsonNode container) {
    JsonNode labels = container.path("Labels");
    Principal task = Principal.task(labels.path(TASK).asText());
    Principal other = Principal.parse(labels.path(CREATOR).asText());
    // Anybody who creates containers or images can set labels; such a mount is a privileged right.
    return Stream.of(
            new Holder(task, labels.path(ROLE).textValue(), ""),
            new Holder(other, null, labels.path(CREDENTIAL).asText()))
        .filter(holder -> holder.isMountedBy(container))
        .findFirst();
  }

  /** Whether this is the path of a passed socket, whoever holds it. */
  static boolean isPassed(String path) {
    return path.matches(".*/skep/passed/[0-9a-f-]{36}/task\\.sock");
  }

  /** Sets the labels that tell the next daemon whose socket a container has. */
  void label(ObjectNode labels) {
    labels.remove(List.of(TASK, ROLE, CREATOR, CREDENTIAL));
    if (!client.isTask()) {
      labels.put(CREATOR, client.toString()).put(CREDENTIAL, credential);
      return;
    }
    labels.put(TASK, client.name());
    if (role != null) {
      labels.put(ROLE, role);
    }
  }

  /** Names the folder of its passed socket. A client's name may be too long for such a path. */
  String folder() {
    String text = client + " " + (client.isTask() ? role : credential);
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /** Returns the path of its passed socket below the folder of all of them. */
  String socket() {
    return folder() + "/" + FILE;
  }

  boolean isMountedBy(JsonNode container) {
    String end = "/passed/" + socket();
    return container.path("Mounts").findValuesAsText("Source").stream()
        .anyMatch(source -> source.endsWith(end));
  }
}
