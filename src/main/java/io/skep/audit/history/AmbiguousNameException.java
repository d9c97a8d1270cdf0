package io.skep.audit.history;

import java.util.List;
import java.util.stream.Collectors;

/** A name or id prefix matches several objects. The message is meant for the client. */
public final class AmbiguousNameException extends RuntimeException {
  private static final int MAX_LISTED_IDS = 5;

  AmbiguousNameException(String name, List<NamedObject> found) {
    super(
        "%s %s is ambiguous (%d matches found): %s%s"
            .formatted(
                found.getFirst().kind(),
                name,
                found.size(),
                found.stream()
                    .map(NamedObject::id)
                    .sorted()
                    .limit(MAX_LISTED_IDS)
                    .collect(Collectors.joining(", ")),
                found.size() > MAX_LISTED_IDS ? ", ..." : ""));
  }
}
