package io.skep.api.record;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Query;
import io.skep.api.record.Subjects.Subject;
import io.skep.audit.record.RequestRecord;
import io.skep.entity.request.RequestServed;
import io.skep.model.Principal;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the audit log record of one API request. Not thread-safe. */
final class Description {
  private final IncomingRequest request;
  private final Operation operation;
  private final Subjects subjects;
  private final String id;
  private final Instant at = Instant.now();
  private final List<String> details = new ArrayList<>();
  private final Map<String, List<String>> parameters = new LinkedHashMap<>();
  private Map<String, String> containers = Map.of();
  private String action;
  private Subject subject;
  private @Nullable List<String> command;

  /** Reads the request's query, and its body only where that is small and names the object. */
  Description(IncomingRequest request, Operation operation, Subjects subjects, String id)
      throws IOException {
    this.request = request;
    this.operation = operation;
    this.subjects = subjects;
    this.id = id;
    this.action = operation.action();
    Query query = request.query();
    operation.parameters().forEach(name -> parameters.put(name, query.all(name)));
    this.subject = subjects.find(operation.kind(), operation.name());
    read();
    parameters.forEach(
        (name, values) ->
            values.stream()
                .filter(value -> !Set.of("", "{}").contains(value))
                .forEach(value -> details.add(detail(name, value))));
    details.remove("");
  }

  private String detail(String name, String value) {
    return switch (name) {
      case "force", "all", "link" -> request.query().flag(name) ? name : "";
      case "v" -> request.query().flag(name) ? "with its volumes" : "";
      case "t" -> "timeout " + value;
      default -> name + " " + value;
    };
  }

  /** Collects the object's name and the details that are specific to the operation. */
  private void read() throws IOException {
    switch (action + " " + operation.kind()) {
      case "create container" -> {
        name(take("name"));
        details.addAll(Bodies.ofContainer(body()));
      }
      case "exec container" -> {
        command = Bodies.texts(Bodies.field(body(), "Cmd"));
        details.addAll(Bodies.ofExec(body()));
      }
      case "attach container" -> command = List.of();
      case "kill container" -> command = take("signal");
      case "copy from container", "copy to container" -> command = take("path");
      case "commit container" ->
          subject = subjects.find("container", String.join("", take("container")));
      case "pull image" -> {
        List<String> from = take("fromImage");
        action = from.isEmpty() ? "import" : action;
        name(from.isEmpty() ? take("repo") : from);
      }
      case "prune containers" -> containers = subjects.containerNames();
      case "build image" -> name(take("t"));
      case "save image" -> name(take("names"));
      case "install plugin", "create plugin" -> name(take("name"));
      case "create volume", "create network" -> {
        name(Bodies.texts(Bodies.field(body(), "Name")));
        Bodies.detail("driver", Bodies.field(body(), "Driver")).forEach(details::add);
      }
      case "connect network", "disconnect network" -> {
        String asked = Bodies.field(body(), "Container").asText("");
        if (!asked.isEmpty()) {
          details.add("container " + subjects.find("container", asked).name());
        }
      }
      case "change address" -> name(Bodies.texts(Bodies.field(body(), "address")));
      case "take backup" ->
          // Safe to record: a backup is logged only after these were validated as public keys.
          Bodies.texts(body().path("recipients")).forEach(key -> details.add("for " + key));
      default -> {}
    }
  }

  private JsonNode body() throws IOException {
    return Bodies.parse(request.body());
  }

  /** Returns a query parameter's values, and removes it so that it is not recorded twice. */
  private List<String> take(String parameter) {
    return Objects.requireNonNullElse(parameters.remove(parameter), List.<String>of()).stream()
        .filter(value -> !value.isEmpty())
        .toList();
  }

  private void name(List<String> names) {
    if (!names.isEmpty()) {
      subject = Subject.named(names.getFirst(), "");
      names.stream().skip(1).forEach(more -> details.add("name " + more));
    }
  }

  /** Whether only the end of the response shows what was removed, or that the work failed. */
  boolean needsWholeAnswer() {
    return Set.of("prune", "build", "pull", "import", "push", "load", "install", "upgrade")
        .contains(action);
  }

  void learn(JsonNode answer) {
    String made = answer.path("Id").asText("");
    if (action.equals("create") && !made.isEmpty()) {
      subject =
          subject.name().isEmpty()
              ? subjects.find(operation.kind(), made)
              : Subject.named(subject.name(), made);
    }
    String said = answer.path("stream").asText("").strip();
    if (action.equals("load") && said.startsWith("Loaded image")) {
      details.add("image " + said.substring(said.lastIndexOf(' ') + 1));
    }
    if (answer.has("errorDetail") || answer.has("error")) {
      details.addFirst(RequestServed.FAILED); // Not the error message, which may quote a secret.
    }
    details.addAll(Bodies.ofPruned(answer, containers));
  }

  /** Returns the record; {@code status} is the HTTP status, or 0 while that is unknown. */
  RequestRecord record(Principal client, int status) {
    return new RequestRecord(
        id,
        client,
        request.head().method() + " " + request.target().path(),
        new RequestServed(
            action,
            operation.kind(),
            subject.name(),
            subject.id(),
            subject.task(),
            subject.service(),
            subject.serviceName(),
            details,
            "",
            at,
            status,
            null),
        command,
        ApprovalHeader.consent(request.head().headers()));
  }
}
