package io.skep.diagnosis.why;

import io.skep.access.Kind;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.ServiceRevisions;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.limit.Limits;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The data from which one client's {@code skep why} request is answered. A view is a snapshot of
 * the swarm's state; a cause chain is an event followed by the events that led to it.
 *
 * @param viewBefore returns the unfiltered view before the event at a log index
 * @param masking whether values that look like credentials are hidden
 */
public record WhyContext(
    SwarmView view,
    Instant now,
    EventHistory history,
    LongFunction<SwarmView> viewBefore,
    EventVisibility visibility,
    SecretMasking masking,
    Limits limits) {
  /** Returns the views before the events of a cause chain, as the client may see them. */
  public LongFunction<SwarmView> viewsBefore(List<LoggedEvent> chain) {
    return index -> {
      SwarmView unfiltered = viewBefore.apply(index);
      return chain.stream()
          .filter(event -> event.index() == index)
          .findFirst()
          .map(event -> visibility.visibleStateBefore(unfiltered, event))
          .orElse(unfiltered);
    };
  }

  /** Returns the visible events of a cause chain; none if the first one is hidden. */
  public List<LoggedEvent> visible(List<LoggedEvent> chain) {
    return chain.isEmpty() || !visibility.canSee(chain.getFirst())
        ? List.of()
        : visibility.visibleEvents(chain);
  }

  Optional<Service> readableService(ServiceId id) {
    return view.service(id).map(Versioned::value).filter(it -> canRead(it.spec()));
  }

  Optional<Node> readableNode(@Nullable NodeId id) {
    return Optional.ofNullable(id)
        .flatMap(view::node)
        .map(Versioned::value)
        .filter(it -> visibility.permissions().canSeeObject(Kind.NODE, it.spec().labels()));
  }

  Optional<Task> task(@Nullable TaskId id) {
    return Optional.ofNullable(id).flatMap(view::task).map(Versioned::value);
  }

  boolean canRead(ServiceSpec spec) {
    return visibility.permissions().canSeeObject(Kind.SERVICE, spec.labels());
  }

  HealthVerdict verdict(ServiceId id) {
    return ServiceHealth.of(view, id, now).verdict();
  }

  Optional<ServiceRevisions> revisions(ServiceId id) {
    return ServiceRevisions.of(
        history.eventsOf(EntityKind.SERVICE.persistenceId(id.value())), view, id);
  }
}
