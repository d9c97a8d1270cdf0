package io.skep.automation.runtime;

import io.skep.automation.AutomationProblem;
import io.skep.automation.ImageTracker;
import io.skep.command.Commands;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.state.LiveView;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;

/** The leader's actor that updates services when their image tag gets a new digest. */
public final class ImageTrackerActor {
  private ImageTrackerActor() {}

  /** The listener gets all unresolved problems whenever they change, and must not block. */
  public static Behavior<LoopActor.Message> create(
      LiveView view,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      Decrypter authDecrypter,
      DigestSource digests,
      Consumer<List<AutomationProblem>> problemListener) {
    return LoopActor.create(
        new LoopActor.Dependencies(view, commands, clock, ids, problemListener),
        () -> new ImageTracker(authDecrypter),
        digests::digest);
  }
}
