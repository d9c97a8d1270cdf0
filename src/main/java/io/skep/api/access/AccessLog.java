package io.skep.api.access;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.InternalRequest;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.AccessEvent.ApprovalRequested;
import io.skep.entity.access.ContainerEntered;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Has the leader write down what this manager has decided on its clients. */
public final class AccessLog {
  private static final String PATH = InternalRequest.PREFIX + "access";
  private static final int LONGEST = 300;

  /** One of the last three fields is set. */
  private record Note(
      String request,
      @Nullable String refusal,
      @Nullable ContainerEntered entered,
      @Nullable ApprovalRequested asked) {}

  /** Bounds what strangers can make this manager send. */
  private final Semaphore refusals = new Semaphore(16);

  private final Gate gate;

  /** Creates the log of the swarm behind this gate. */
  public AccessLog(Gate gate) {
    this.gate = gate;
  }

  /** Adds the leader's route to those for other managers. */
  public void addTo(Router.Builder routes) {
    routes.post(PATH, gate.leading(this::write));
  }

  /** Does not wait; in a flood, some are not recorded. */
  void refused(IncomingRequest request, String reason) {
    if (refusals.tryAcquire()) {
      send(request, new Note(words(request), cut(reason), null, null))
          .whenComplete((done, failure) -> refusals.release());
    }
  }

  CompletionStage<Void> entered(IncomingRequest request, ContainerEntered entered) {
    return send(request, new Note(words(request), null, entered, null));
  }

  CompletionStage<Void> asked(IncomingRequest request, ApprovalRequested asked) {
    return send(request, new Note(words(request), null, null, asked));
  }

  private static String words(IncomingRequest request) {
    return cut(request.head().method() + " " + request.target().path());
  }

  /** The text comes from anybody, and will be shown on terminals. */
  private static String cut(String text) {
    return text.substring(0, Math.min(LONGEST, text.length())).replaceAll("\\p{Cc}", "?");
  }

  private CompletionStage<Void> send(IncomingRequest request, Note note) {
    return CompletableFuture.completedFuture(note)
        .thenCompose(
            body -> InternalRequest.send(gate, request.principal(), PATH, body, this::write));
  }

  private CompletionStage<ApiResponse> write(ApiRequest request) {
    Note note = InternalRequest.read(request, Note.class);
    ActiveSwarm swarm = gate.manager();
    Meta meta =
        new Meta(
            request.receivedAt(), request.principal(), Cause.command(request.id(), note.request()));
    if (note.refusal() != null) {
      swarm.refusals().refused(meta, EntityKind.ACCESS, note.request(), note.refusal());
      return CompletableFuture.completedFuture(ApiResponse.empty(204));
    }
    if (note.entered() != null && swarm.view().current().format() < AccessEvent.FORMAT) {
      noteEarly(swarm, meta, note.entered());
    }
    return (note.entered() != null
            ? swarm.commands().exec(swarm.ids().next(), note.entered(), meta)
            : swarm.commands().access(Objects.requireNonNull(note.asked()), meta))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(done -> ApiResponse.empty(204));
  }

  /** Format 1 has no event for entering a container, but it can say that the record was refused. */
  private static void noteEarly(ActiveSwarm swarm, Meta meta, ContainerEntered entered) {
    String what = cut((entered.action() + " " + String.join(" ", entered.command())).strip());
    swarm
        .refusals()
        .refused(
            meta,
            EntityKind.EXEC,
            cut(entered.container()),
            "the record of '%s', which may have run: it needs 'skep upgrade finish'"
                .formatted(what));
  }
}
