package io.skep.automation.runtime;

import io.skep.automation.AutomationProblem;
import io.skep.automation.Autoscaler;
import io.skep.command.Commands;
import io.skep.model.IdSource;
import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;

/** The actor that runs the {@link Autoscaler} on the leader. */
public final class AutoscalerActor {
  private AutoscalerActor() {}

  /**
   * Returns the behavior, which takes no messages from other actors. Measures each service once per
   * interval. The listener gets all unresolved problems on each change, and must not block.
   */
  public static Behavior<LoopActor.Message> create(
      LiveView view,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      Limits limits,
      Duration interval,
      LoadSource loads,
      Consumer<List<AutomationProblem>> problemListener) {
    return LoopActor.create(
        new LoopActor.Dependencies(view, commands, clock, ids, problemListener),
        () -> new Autoscaler(limits, interval),
        loads::measure);
  }
}
