package io.skep.model.spec;

import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The service label that says which hosts have volume data from before this swarm: {@code HOST} for
 * all slots (replicas), or {@code 1=HOST,2=HOST}. A host is given by its hostname or its node ID.
 */
public final class DataHosts {
  public static final String LABEL = "io.skep.data.on";

  /** The label value for a service whose slots have no existing data. */
  public static final String NONE = "none";

  public static final int MAX_SLOTS = 1000;

  private static final String HOST = "[^\\s,=\\p{C}]{1,253}";
  private static final Pattern ONE_HOST = Pattern.compile(HOST);
  private static final Pattern ONE_SLOT = Pattern.compile("(\\d{1,9})=(" + HOST + ")");

  private DataHosts() {}

  /** Returns the host of each slot; empty without a valid label. */
  public static SortedMap<Long, String> of(ServiceSpec spec) {
    return spec.label(LABEL)
        .filter(_ -> !spec.isGlobal())
        .flatMap(value -> parse(value, spec))
        .orElse(Collections.emptySortedMap());
  }

  public static String labelValue(Map<Long, String> hosts) {
    if (hosts.isEmpty()) {
      return NONE;
    }
    return new TreeMap<>(hosts)
        .entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .collect(Collectors.joining(","));
  }

  public static Optional<SpecFault> validate(ServiceSpec spec) {
    return spec.label(LABEL)
        .filter(value -> spec.isGlobal() || parse(value, spec).isEmpty())
        .map(
            value ->
                SpecFault.invalid(
                    "%s: %s (expected: %s)"
                        .formatted(
                            LABEL,
                            SpecFaults.quoted(value),
                            spec.isGlobal()
                                ? "no such label, as a global service has a task on each node"
                                : "a host name, or at most %d slots such as 1=host1,2=host2"
                                    .formatted(MAX_SLOTS))));
  }

  private static Optional<SortedMap<Long, String>> parse(String value, ServiceSpec spec) {
    SortedMap<Long, String> hosts = new TreeMap<>();
    if (value.equals(NONE)) {
      return Optional.of(hosts);
    }
    if (ONE_HOST.matcher(value).matches()) {
      // Replicas count from 1, and the slots of a job from 0.
      long first = spec.runsToCompletion() ? 0 : 1;
      for (long slot = 0; slot < Math.clamp(slots(spec), 1, MAX_SLOTS); slot++) {
        hosts.put(first + slot, value);
      }
      return Optional.of(hosts);
    }
    for (String entry : value.split(",", MAX_SLOTS)) {
      Matcher slot = ONE_SLOT.matcher(entry.strip());
      if (!slot.matches() || hosts.put(Long.valueOf(slot.group(1)), slot.group(2)) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(hosts);
  }

  private static long slots(ServiceSpec spec) {
    return Optional.ofNullable(spec.mode())
        .map(ServiceMode::replicatedJob)
        .map(ReplicatedJob::totalCompletions)
        .or(spec::replicas)
        .orElse(1L);
  }
}
