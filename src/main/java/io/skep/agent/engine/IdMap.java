package io.skep.agent.engine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Maps the user or group IDs of containers to those of the host (Docker's userns-remap). */
public record IdMap(List<Range> ranges) {
  private static final long ID_COUNT = 1L << Integer.SIZE;

  /** For an engine without user namespaces. */
  public static final IdMap IDENTITY = new IdMap(List.of(new Range(0, ID_COUNT)));

  /** A range of host IDs. Container IDs, starting at 0, fill the ranges in order. */
  public record Range(long first, long count) {}

  /**
   * Finds the engine's ranges in the lines of {@code /etc/subuid} or {@code /etc/subgid}. If they
   * are missing, as in Skep's own container, assumes one range from {@code root}, the host ID of 0.
   */
  public static IdMap of(long root, List<String> lines) {
    Map<String, List<Range>> byOwner = new TreeMap<>();
    for (String line : lines) {
      if (line.strip().matches("[^#:]+:\\d{1,10}:\\d{1,10}")) {
        String[] fields = line.strip().split(":", -1);
        byOwner
            .computeIfAbsent(fields[0], owner -> new ArrayList<>())
            .add(new Range(Long.parseLong(fields[1]), Long.parseLong(fields[2])));
      }
    }
    // The engine may use the ranges in file order or sorted; pick the order that starts at root.
    return new IdMap(
        byOwner.values().stream()
            .flatMap(
                ownerRanges ->
                    Stream.of(
                        ownerRanges,
                        ownerRanges.stream()
                            .sorted(Comparator.comparingLong(Range::first))
                            .toList()))
            .filter(ownerRanges -> ownerRanges.getFirst().first() == root)
            .findFirst()
            .orElse(List.of(new Range(root, ID_COUNT - root))));
  }

  /** Returns the unsigned host ID; throws {@link EngineException} if the ID is not mapped. */
  public int toHostId(int id) {
    long offset = 0;
    for (Range range : ranges) {
      if (id < offset + range.count()) {
        return (int) (range.first() + id - offset);
      }
      offset += range.count();
    }
    throw EngineException.refused(
        "owner of a secret or config: "
            + id
            + " (expected: < "
            + offset
            + ", by the engine's userns-remap)");
  }
}
