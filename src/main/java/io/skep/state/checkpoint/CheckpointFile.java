package io.skep.state.checkpoint;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file with a checkpoint of the swarm's state, named {@code INDEX-MILLIS.view} after the log
 * index of its last event and the latest time of its events, rounded up to milliseconds.
 */
record CheckpointFile(long index, Instant latestEventTime, Path path) {
  private static final Pattern NAME = Pattern.compile("([0-9]{1,18})-([0-9]{1,15})\\.view");

  static CheckpointFile inDirectory(Path directory, long index, Instant latestEventTime) {
    long millis = latestEventTime.toEpochMilli() + 1;
    return new CheckpointFile(
        index, Instant.ofEpochMilli(millis), directory.resolve(index + "-" + millis + ".view"));
  }

  /** Parses a file name; empty if it is not the name of a complete checkpoint. */
  static Optional<CheckpointFile> parse(Path file) {
    Matcher name = NAME.matcher(file.getFileName().toString());
    return name.matches()
        ? Optional.of(
            new CheckpointFile(
                Long.parseLong(name.group(1)),
                Instant.ofEpochMilli(Long.parseLong(name.group(2))),
                file))
        : Optional.empty();
  }

  String name() {
    return path.getFileName().toString();
  }
}
