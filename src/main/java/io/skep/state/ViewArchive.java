package io.skep.state;

import java.time.Instant;

/** Stores views (states of the swarm) on disk, so that a replay need not start from event 1. */
public interface ViewArchive {
  ViewArchive NONE =
      new ViewArchive() {
        @Override
        public SwarmView newest() {
          return SwarmView.empty();
        }

        @Override
        public long indexBefore(long index, Instant time) {
          return 0;
        }

        @Override
        public SwarmView read(long index) {
          return SwarmView.empty();
        }

        @Override
        public Instant latestEventTime() {
          return Instant.MIN;
        }

        @Override
        public void offer(SwarmView view, Instant latestEventTime) {}
      };

  /** Returns the newest stored view; the empty view if there is none. May read from disk. */
  SwarmView newest();

  /** Returns the index of the newest stored view with no event after this index or time, or 0. */
  long indexBefore(long index, Instant time);

  /** Reads the view with this index from disk; the empty view if it is missing or damaged. */
  SwarmView read(long index);

  /** Returns the maximum event time in the newest stored view, or {@link Instant#MIN} if none. */
  Instant latestEventTime();

  /** Offers each new view for storage, in order, with its maximum event time. Must be quick. */
  void offer(SwarmView view, Instant latestEventTime);
}
