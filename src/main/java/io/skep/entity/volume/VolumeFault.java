package io.skep.entity.volume;

import io.skep.model.NodeId;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A CSI driver call for a cluster volume that keeps failing and is being retried.
 *
 * @param node null for the creation and the deletion
 * @param errors the latest distinct errors, the newest last
 */
public record VolumeFault(VolumeStep step, @Nullable NodeId node, List<String> errors) {
  private static final int REMEMBERED = 8;

  /** Matches words with digits, because drivers put times and request ids into their errors. */
  private static final Pattern VARYING = Pattern.compile("[\\w-]*\\d[\\w-]*");

  public VolumeFault {
    errors = List.copyOf(errors.subList(Math.max(0, errors.size() - REMEMBERED), errors.size()));
  }

  /** Returns the newest error. */
  public String error() {
    return errors.getLast();
  }

  boolean knows(String error) {
    return errors.stream().map(VolumeFault::gist).anyMatch(gist(error)::equals);
  }

  private static String gist(String error) {
    return VARYING.matcher(error).replaceAll("0");
  }

  VolumeFault and(String error) {
    return new VolumeFault(step, node, Stream.concat(errors.stream(), Stream.of(error)).toList());
  }
}
