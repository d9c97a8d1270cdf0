package io.skep.automation;

import io.skep.entity.service.Automatic;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;

/**
 * What the driver of a {@link ControlLoop} has to do.
 *
 * @param <Q> a question to the outside
 */
public sealed interface Step<Q> {
  /** Find the answer, without waiting for it. No two questions of a loop are equal. */
  record Ask<Q>(Q question) implements Step<Q> {}

  /** Stop looking for the answer. */
  record Cancel<Q>(Q question) implements Step<Q> {}

  /**
   * Send the command, which is refused if the service has changed meanwhile.
   *
   * @param reason the words of its cause
   */
  record Change<Q>(ServiceId id, ServiceCommand command, String reason) implements Step<Q> {
    /** Returns the change of a service, as it is in this view, to another spec. */
    static <Q> Change<Q> to(
        SwarmView view, ServiceId id, Automatic.Kind kind, ServiceSpec spec, String reason) {
      Versioned<Service> entry = view.service(id).orElseThrow();
      return new Change<>(
          id,
          new ServiceCommand.ChangeAutomatically(
              kind, spec, entry.value().revision(), entry.desiredIndex(), reason),
          reason);
    }
  }

  /** Record the trouble in the log. */
  record Report<Q>(Trouble trouble) implements Step<Q> {}
}
