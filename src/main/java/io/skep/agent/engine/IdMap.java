package io.skep.agent.engine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Which user or group of the host an id in a container stands for. */
public record IdMap(List<Range> ranges) {
  private static final long ALL = 1L << Integer.SIZE;

  /** That of an engine without user namespaces. */
  public static final IdMap SAME = new IdMap(List.of(new Range(0, ALL)));

  /** Ids of the host. Those of a container fill one range after the other. */
  public record Range(long first, long count) {}

  /**
   * Finds an engine's ranges among the lines of {@code /etc/subuid} or {@code /etc/subgid}. If they
   * are not there, as in Skep's own container, it is taken to have a single one.
   *
   * @param root what id 0 is on the host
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
    // Root's range tells whether the engine took them in the order of the file, or sorted them.
    return new IdMap(
        byOwner.values().stream()
            .flatMap(
                own ->
                    Stream.of(
                        own, own.stream().sorted(Comparator.comparingLong(Range::first)).toList()))
            .filter(own -> own.getFirst().first() == root)
            .findFirst()
            .orElse(List.of(new Range(root, ALL - root))));
  }

  /** Returns the id on the host, unsigned; throws {@link EngineException} if there is none. */
  public int onHost(int id) {
    long before = 0;
    for (Range range : ranges) {
      if (id < before + range.count()) {
        return (int) (range.first() + id - before);
      }
      before += range.count();
    }
    throw EngineException.refused(
        "owner of a secret or config: "
            + id
            + " (expected: < "
            + before
            + ", by the engine's userns-remap)");
  }
}
