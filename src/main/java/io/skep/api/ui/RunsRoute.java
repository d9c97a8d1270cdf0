package io.skep.api.ui;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.BoundedNumber;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.LoggedEvents;
import io.skep.diagnosis.verdict.JobRun;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * {@code GET /skep/v1/services/{id}/runs}: lists the recent runs of a job. The swarm retains the
 * tasks of only a few runs, so an earlier run is read from the swarm's past state just before the
 * next run began.
 */
public final class RunsRoute {
  private static final int MAX_RUNS = 500;

  /** An event that began a run. */
  private record RunStart(ServiceId job, long index, Instant time) {}

  private final ManagerGate gate;
  private final Executor blockingExecutor;

  /** Caches finished runs by the start of the next run, because past states are costly. */
  private final SequencedMap<RunStart, JobRun> finishedRuns = new LinkedHashMap<>();

  public RunsRoute(ManagerGate gate, Executor blockingExecutor) {
    this.gate = gate;
    this.blockingExecutor = blockingExecutor;
  }

  public void addTo(Router.Builder routes) {
    routes.get(
        "/skep/v1/services/{id}/runs",
        gate.onThisNode(
            request -> CompletableFuture.supplyAsync(() -> respond(request), blockingExecutor)));
  }

  private ApiResponse respond(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    ObjectLookup.Found<ServiceId, Service> job = ObjectLookup.service(view, request.variable("id"));
    long limit = BoundedNumber.of(request.query(), "limit", 1, 100).orElse(20);
    ObjectNode json = Json.object();
    ArrayNode runs = json.putArray("runs");
    if (job.value().spec().runsToCompletion()) {
      add(runs, JobRun.of(view, job.id(), request.receivedAt()), view);
      EntityEvents events =
          swarm
              .history()
              .cancellableBy(request)
              .eventsOf(EntityKind.SERVICE.persistenceId(job.id().value()));
      events
          .backwardsFrom(
              events.lastSequenceNr(),
              Math.max(1, events.lastSequenceNr() - MAX_RUNS),
              each -> asRunStart(job.id(), each))
          .filter(start -> start.index() <= view.index())
          .limit(limit - 1)
          .takeWhile(start -> start.index() > view.horizon().index()) // older ones are pruned
          .forEach(start -> add(runs, runBefore(start, request), view));
    }
    return ApiResponse.json(200, json);
  }

  /** Each rollback or update starts a run, except a NOTE, which keeps the service's revision. */
  private static Optional<RunStart> asRunStart(ServiceId job, StoredEvent stored) {
    Recorded<?> recorded = LoggedEvents.of(stored).recorded();
    Object event = recorded.event();
    return event instanceof ServiceEvent.ServiceRolledBack
            || (event instanceof ServiceEvent.ServiceUpdated updated
                && updated.minor() != ServiceEvent.ServiceUpdated.Minor.NOTE)
        ? Optional.of(new RunStart(job, stored.index(), recorded.meta().time()))
        : Optional.empty();
  }

  private JobRun runBefore(RunStart next, ApiRequest request) {
    synchronized (finishedRuns) {
      JobRun cached = finishedRuns.get(next);
      if (cached != null) {
        return cached;
      }
    }
    SwarmView pastView = ApiException.await(gate.view(new AsOf.Event(next.index() - 1), request));
    JobRun run = JobRun.of(pastView, next.job(), next.time()).replacedAt(next.time());
    synchronized (finishedRuns) {
      finishedRuns.put(next, run);
      if (finishedRuns.size() > MAX_RUNS) {
        finishedRuns.pollFirstEntry();
      }
    }
    return run;
  }

  private static void add(ArrayNode runs, JobRun run, SwarmView view) {
    ObjectNode json =
        runs.addObject()
            .put("revision", run.revision())
            .put("started", run.started().toEpochMilli())
            .put("state", run.state())
            .put("scheduled", run.scheduled())
            .put("completed", run.completed())
            .put("failed", run.failed())
            .put("wanted", run.wanted());
    Optional.ofNullable(run.ended()).ifPresent(ended -> json.put("ended", ended.toEpochMilli()));
    Optional.ofNullable(run.error()).ifPresent(error -> json.put("error", error));
    ArrayNode tasks = json.putArray("tasks");
    run.tasks().stream().filter(view.tasks()::containsKey).forEach(id -> tasks.add(id.value()));
  }
}
