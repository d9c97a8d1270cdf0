package io.skep.whatif;

import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;

/**
 * A recorded period of the log, split into the input for a what-if replay and what came of it.
 *
 * @param outside the actions of users and automation, and the state changes of nodes
 * @param lives how long each task's phases took, and how it ended
 * @param course the statistics of what actually happened
 */
record Recording(List<Input> outside, RecordedLives lives, Course course) {
  static Recording of(RecordedTime time, Names names, Pace pace) {
    List<Input> outside = new ArrayList<>();
    LogTimes times = new LogTimes(time.view().index(), time.start());
    RecordedLives lives = new RecordedLives(time.view(), time.start(), times);
    Course course = new Course(time.view(), time.start(), names);
    SwarmView before = time.view();
    while (time.events().hasNext()) {
      LoggedEvent event = time.events().next();
      SwarmView after = before.apply(event);
      pace.event(event.recorded().meta().time());
      pace.reached(event.recorded().meta().time());
      LoggedEvent ordered = times.next(event);
      lives.happened(before, after, ordered);
      course.happened(before, after, event);
      Input.of(before, ordered).ifPresent(outside::add);
      before = after;
    }
    lives.end(time.end());
    course.end(time.end());
    return new Recording(outside, lives, course);
  }
}
