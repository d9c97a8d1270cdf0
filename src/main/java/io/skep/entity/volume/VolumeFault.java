package io.skep.entity.volume;

import io.skep.model.NodeId;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A CSI driver call for a cluster volume that keeps failing and is being retried, with its latest
 * distinct errors, the newest last. The node is null for the volume's creation and deletion.
 */
public record VolumeFault(VolumeStep step, @Nullable NodeId node, List<String> errors) {
  private static final int MAX_ERRORS = 8;

  /** Matches words with digits, because drivers put times and request ids into their errors. */
  private static final Pattern VARIABLE_WORD = Pattern.compile("[\\w-]*\\d[\\w-]*");

  public VolumeFault {
    errors = List.copyOf(errors.subList(Math.max(0, errors.size() - MAX_ERRORS), errors.size()));
  }

  public String newestError() {
    return errors.getLast();
  }

  boolean hasSimilarError(String error) {
    return errors.stream().map(VolumeFault::normalize).anyMatch(normalize(error)::equals);
  }

  private static String normalize(String error) {
    return VARIABLE_WORD.matcher(error).replaceAll("0");
  }

  VolumeFault withError(String error) {
    return new VolumeFault(step, node, Stream.concat(errors.stream(), Stream.of(error)).toList());
  }
}
