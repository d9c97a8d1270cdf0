package io.skep.audit.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.external.http.HostTrustManager;
import io.skep.journal.EventNames;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Release;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Exports each event as an OpenTelemetry span whose parent is the span of its cause. A command thus
 * becomes one trace, from the manager that accepted it to the containers, and no other node needs
 * to know about tracing. A trace does not continue under another leader.
 */
public final class Tracing implements ViewListener, AutoCloseable {
  private static final int MAX_RECENT_SPANS = 100_000;

  /** A later effect, such as a task that ends after days, starts a new trace. */
  private static final Duration MAX_PARENT_AGE = Duration.ofHours(1);

  private record EndedSpan(SpanContext span, Instant time) {}

  /** Recent spans by cause (an event or a command), and each object's latest by persistence ID. */
  private final SequencedMap<String, EndedSpan> recent = new LinkedHashMap<>();

  private final SdkTracerProvider provider;
  private final Tracer tracer;

  public Tracing(String endpoint) {
    try {
      this.provider =
          SdkTracerProvider.builder()
              .setResource(
                  Resource.builder()
                      .put("service.name", "skep")
                      .put("service.version", Release.CURRENT.version())
                      .build())
              .addSpanProcessor(
                  BatchSpanProcessor.builder(
                          OtlpHttpSpanExporter.builder()
                              .setEndpoint(endpoint)
                              .setSslContext(
                                  HostTrustManager.shared().context(), HostTrustManager.shared())
                              .build())
                      .setScheduleDelay(Duration.ofSeconds(1))
                      .build())
              .build();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("skep.traces.endpoint: " + e.getMessage(), e);
    }
    this.tracer = provider.get("io.skep");
  }

  @Override
  public synchronized void changed(SwarmView view, List<LoggedEvent> events) {
    Instant committed = Instant.now();
    events.forEach(event -> trace(view, event, committed));
    while (recent.size() > MAX_RECENT_SPANS) {
      recent.pollFirstEntry();
    }
  }

  private void trace(SwarmView view, LoggedEvent event, Instant end) {
    Meta meta = event.recorded().meta();
    Optional<EndedSpan> parent =
        Optional.ofNullable(recent.get(meta.cause().value()))
            .filter(cause -> end.isBefore(cause.time().plus(MAX_PARENT_AGE)));
    // A span starts when both its cause and the object's previous event have ended.
    Instant start =
        parent
            .map(
                cause ->
                    Collections.max(
                        List.of(
                            cause.time(),
                            recent.getOrDefault(event.persistenceId(), cause).time())))
            .orElse(meta.time());
    Span span =
        tracer
            .spanBuilder(EventNames.of(event.recorded().event()))
            .setParent(
                parent
                    .map(cause -> Context.root().with(Span.wrap(cause.span())))
                    .orElse(Context.root()))
            .setStartTimestamp(start)
            .setAttribute("skep.event.index", event.index())
            .setAttribute("skep.object", event.persistenceId())
            .setAttribute("skep.principal", meta.principal().toString())
            .setAttribute("skep.cause", meta.cause().value())
            .startSpan();
    if (event.recorded().event() instanceof TaskEvent.TaskStatusChanged changed) {
      span.updateName("task " + changed.status().state());
      Optional.ofNullable(changed.status().err())
          .filter(_ -> !changed.status().isWaiting()) // "waiting for ..." is no failure
          .ifPresent(error -> span.setStatus(StatusCode.ERROR, error));
      TaskId id = new TaskId(event.id());
      view.task(id).ifPresent(task -> addContainerAttributes(span, id, task.value()));
    }
    span.end(end);
    EndedSpan ended = new EndedSpan(span.getSpanContext(), end);
    recent.put(Cause.event(event.index()).value(), ended);
    recent.putLast(event.persistenceId(), ended);
    if (meta.cause().requestId().isPresent()) {
      recent.putIfAbsent(meta.cause().value(), ended);
    }
  }

  @Override
  public void close() {
    provider.shutdown().join(1, TimeUnit.SECONDS);
  }

  private static void addContainerAttributes(Span span, TaskId id, Task task) {
    Optional.ofNullable(task.status().containerStatus())
        .map(ContainerStatus::containerId)
        .filter(container -> !container.isEmpty())
        .ifPresent(
            container ->
                span.setAttribute("container.id", container)
                    .setAttribute("container.name", task.name(id)));
  }
}
