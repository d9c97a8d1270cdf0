package io.skep.whatif;

import io.skep.entity.service.ServiceEvent;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;

/**
 * The recorded time, taken apart: what came from outside, and what Skep made of it.
 *
 * @param outside events that Skep did not decide on: what users did, and the state of nodes
 * @param lives how the tasks fared
 * @param course what happened
 */
record Recording(List<LoggedEvent> outside, RecordedLives lives, Course course) {
  /** Reads the events. */
  static Recording of(RecordedTime time, Names names, Pace pace) {
    List<LoggedEvent> outside = new ArrayList<>();
    RecordedLives lives = new RecordedLives(time.view(), time.start());
    Course course = new Course(time.view(), time.start(), names);
    SwarmView before = time.view();
    while (time.events().hasNext()) {
      LoggedEvent event = time.events().next();
      SwarmView after = before.apply(event);
      pace.event(event.recorded().meta().time());
      pace.reached(event.recorded().meta().time());
      lives.happened(before, after, event);
      course.happened(before, after, event);
      if (isFromOutside(event)) {
        outside.add(event);
      }
      before = after;
    }
    lives.end(time.end());
    course.end(time.end());
    return new Recording(outside, lives, course);
  }

  private static boolean isFromOutside(LoggedEvent event) {
    return switch (event.kind()) {
      case SWARM, NODE, SECRET, CONFIG, NETWORK -> true;
      case SERVICE ->
          !(event.recorded().event() instanceof ServiceEvent.UpdateStatusChanged)
              && !event.recorded().meta().principal().kind().equals("system");
      case TASK, SUBSCRIPTION, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM -> false;
    };
  }
}
