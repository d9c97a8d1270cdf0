package io.skep.automation.runtime;

import io.skep.automation.ImageTracker;
import io.skep.automation.Trouble;
import io.skep.command.Commands;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.state.LiveView;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;

/** The leader's duty that runs the {@link ImageTracker}. */
public final class ImageTrackerActor {
  private ImageTrackerActor() {}

  /**
   * Returns the behavior, which takes no messages from others.
   *
   * @param secrets opens the registry credentials of services
   * @param troubles is told all lasting troubles whenever they change; must not block
   */
  public static Behavior<LoopActor.Message> create(
      LiveView view,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      Decrypter secrets,
      DigestSource digests,
      Consumer<List<Trouble>> troubles) {
    return LoopActor.create(
        new LoopActor.Surroundings(view, commands, clock, ids, troubles),
        () -> new ImageTracker(secrets),
        digests::digest);
  }
}
