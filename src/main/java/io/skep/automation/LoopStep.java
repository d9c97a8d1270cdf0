package io.skep.automation;

import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;

/**
 * An action that a {@link ControlLoop} (autoscaler or image tracker) returns for its caller to run.
 * {@code Q} is the type of a request to an external system, such as a registry.
 */
public sealed interface LoopStep<Q> {
  /** Send the request asynchronously. No two requests of a loop are equal. */
  record Request<Q>(Q request) implements LoopStep<Q> {}

  /** Cancel a request that is in flight. */
  record Cancel<Q>(Q request) implements LoopStep<Q> {}

  /** Send the command, which fails if the service has changed. The log records the reason. */
  record ServiceChange<Q>(ServiceId id, ServiceCommand command, String reason)
      implements LoopStep<Q> {
    /** Returns the change of a service from its revision in this view to another spec. */
    static <Q> ServiceChange<Q> to(
        SwarmView view, ServiceId id, Automatic.Kind kind, ServiceSpec spec, String reason) {
      Versioned<Service> entry = view.service(id).orElseThrow();
      return new ServiceChange<>(
          id,
          new ServiceCommand.ChangeAutomatically(
              // desiredIndex() is the log index of the last spec change.
              kind, spec, entry.value().revision(), entry.desiredIndex(), reason),
          reason);
    }
  }

  /** Record the problem in the event log. */
  record Report<Q>(AutomationProblem problem) implements LoopStep<Q> {}
}
