package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.exec.ExecConfig;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.audit.difference.Difference;
import io.skep.audit.difference.Differences;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes what a request would change, for the person who approves it. Masks credentials. */
final class ChangeDescriptions {
  private ChangeDescriptions() {}

  /** Returns one line for each field that differs; {@code before} is null for a new object. */
  static List<String> between(SwarmView view, @Nullable Object before, Object after) {
    JsonNode old = before == null ? Json.object() : DockerMapper.tree(before);
    return Differences.of(SecretMasking.ON, view).between(old, DockerMapper.tree(after)).stream()
        .map(Difference::text)
        .toList();
  }

  /** Describes an update of the swarm, without the key of its CA. */
  static List<String> ofSwarm(SwarmView view, IncomingRequest request) throws IOException {
    JsonNode spec = DockerMapper.tree(DockerMapper.read(request.json(), SwarmSpec.class));
    boolean hasNewCaKey = spec.withObjectProperty("CAConfig").remove("SigningCAKey") != null;
    SwarmSpec old = Objects.requireNonNull(view.cluster()).value().spec();
    return Stream.of(
            between(view, old, spec),
            hasNewCaKey ? List.of("a new key of the CA") : List.<String>of(),
            List.of(request.target().rawQuery()))
        .flatMap(List::stream)
        .toList();
  }

  /** Describes an exec. Omits the values of environment variables, which are often passwords. */
  static String ofExec(ExecConfig exec) {
    ObjectNode options = (ObjectNode) DockerMapper.tree(exec);
    List<String> variables =
        options.path("Env").valueStream().map(each -> each.asText().split("=", 2)[0]).toList();
    options.remove(
        List.of("Cmd", "Env", "AttachStdin", "AttachStdout", "AttachStderr", "ConsoleSize"));
    options.removeIf(
        value ->
            value.isNull()
                || value.asText().equals("false")
                || (value.isTextual() && value.asText().isEmpty()));
    return SecretMasking.ON.maskCommandLine(Objects.requireNonNullElse(exec.cmd(), List.of()))
        + (variables.isEmpty() ? "" : " with the variables " + String.join(", ", variables))
        + (options.isEmpty() ? "" : " " + options);
  }
}
