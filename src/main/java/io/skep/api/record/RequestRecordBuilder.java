package io.skep.api.record;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Query;
import io.skep.api.record.SubjectResolver.Subject;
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

/** Builds the audit record of one API request; "subject" is its target. Not thread-safe. */
final class RequestRecordBuilder {
  private final IncomingRequest request;
  private final Operation operation;
  private final SubjectResolver subjects;
  private final String id;
  private final Instant time = Instant.now();
  private final List<String> details = new ArrayList<>();
  private final Map<String, List<String>> parameters = new LinkedHashMap<>();
  private Map<String, String> containerNames = Map.of(); // by ID, read before a prune removes them
  private String action;
  private Subject subject;
  private @Nullable List<String> command; // of an exec; also a kill's signal or a copy's path

  /** Reads the request's query, and its body only where that is small and names the object. */
  RequestRecordBuilder(
      IncomingRequest request, Operation operation, SubjectResolver subjects, String id)
      throws IOException {
    this.request = request;
    this.operation = operation;
    this.subjects = subjects;
    this.id = id;
    this.action = operation.action();
    Query query = request.query();
    operation.parameters().forEach(name -> parameters.put(name, query.all(name)));
    this.subject = subjects.find(operation.kind(), operation.name());
    collectDetails();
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
  private void collectDetails() throws IOException {
    switch (action + " " + operation.kind()) {
      case "create container" -> {
        setSubjectName(takeParameter("name"));
        details.addAll(AuditDetails.ofContainer(body()));
      }
      case "exec container" -> {
        command = AuditDetails.texts(AuditDetails.field(body(), "Cmd"));
        details.addAll(AuditDetails.ofExec(body()));
      }
      case "attach container" -> command = List.of();
      case "kill container" -> command = takeParameter("signal");
      case "copy from container", "copy to container" -> command = takeParameter("path");
      case "commit container" ->
          subject = subjects.find("container", String.join("", takeParameter("container")));
      case "pull image" -> {
        List<String> from = takeParameter("fromImage");
        action = from.isEmpty() ? "import" : action;
        setSubjectName(from.isEmpty() ? takeParameter("repo") : from);
      }
      case "prune containers" -> containerNames = subjects.containerNamesById();
      case "build image" -> setSubjectName(takeParameter("t"));
      case "save image" -> setSubjectName(takeParameter("names"));
      case "install plugin", "create plugin" -> setSubjectName(takeParameter("name"));
      case "create volume", "create network" -> {
        setSubjectName(AuditDetails.texts(AuditDetails.field(body(), "Name")));
        AuditDetails.detail("driver", AuditDetails.field(body(), "Driver")).forEach(details::add);
      }
      case "connect network", "disconnect network" -> {
        String container = AuditDetails.field(body(), "Container").asText("");
        if (!container.isEmpty()) {
          details.add("container " + subjects.find("container", container).name());
        }
      }
      case "change address" ->
          setSubjectName(AuditDetails.texts(AuditDetails.field(body(), "address")));
      case "take backup" ->
          // Safe to record: a backup is logged only if all its recipients are valid public keys.
          AuditDetails.texts(body().path("recipients")).forEach(key -> details.add("for " + key));
      default -> {}
    }
  }

  private JsonNode body() throws IOException {
    return AuditDetails.parse(request.body());
  }

  /** Returns a query parameter's values, and removes it so that it is not recorded twice. */
  private List<String> takeParameter(String parameter) {
    return Objects.requireNonNullElse(parameters.remove(parameter), List.<String>of()).stream()
        .filter(value -> !value.isEmpty())
        .toList();
  }

  private void setSubjectName(List<String> names) {
    if (!names.isEmpty()) {
      subject = Subject.named(names.getFirst(), "");
      names.stream().skip(1).forEach(more -> details.add("name " + more));
    }
  }

  /** Whether only the end of the response shows what was removed, or that the work failed. */
  boolean needsFullResponse() {
    return Set.of("prune", "build", "pull", "import", "push", "load", "install", "upgrade")
        .contains(action);
  }

  void addResponseDetails(JsonNode response) {
    String createdId = response.path("Id").asText("");
    if (action.equals("create") && !createdId.isEmpty()) {
      subject =
          subject.name().isEmpty()
              ? subjects.find(operation.kind(), createdId)
              : Subject.named(subject.name(), createdId);
    }
    String progress = response.path("stream").asText("").strip();
    if (action.equals("load") && progress.startsWith("Loaded image")) {
      details.add("image " + progress.substring(progress.lastIndexOf(' ') + 1));
    }
    if (response.has("errorDetail") || response.has("error")) {
      details.addFirst(RequestServed.FAILED); // Not the error message, which may quote a secret.
    }
    details.addAll(AuditDetails.ofPruned(response, containerNames));
  }

  /** Returns the record; {@code status} is the HTTP status, or 0 while that is unknown. */
  RequestRecord build(Principal client, int status) {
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
            time,
            status,
            null),
        command,
        ApprovalHeader.authorizingApproval(request.head().headers())); // a second person's, if any
  }
}
