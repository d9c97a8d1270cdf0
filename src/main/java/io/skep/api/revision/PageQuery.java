package io.skep.api.revision;

import io.skep.api.http.ApiException;
import io.skep.api.http.Query;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The page of a service's revisions that a request asks for: at most {@code limit} entries, older
 * than revision {@code before}. {@code collapseSeries} merges consecutive revisions that a schedule
 * or the autoscaler made.
 */
record PageQuery(long before, int limit, boolean collapseSeries) {
  private static final int DEFAULT_LIMIT = 50;
  private static final int MAX_LIMIT = 1_000;

  /** Parses the query; empty if it has no paging parameter, which requests all revisions. */
  static Optional<PageQuery> of(Query query) {
    if (Stream.of("before", "limit", "fold").allMatch(name -> query.value(name).isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        new PageQuery(
            number(query, "before", Long.MAX_VALUE).orElse(Long.MAX_VALUE),
            number(query, "limit", MAX_LIMIT).map(Long::intValue).orElse(DEFAULT_LIMIT),
            query.flag("fold")));
  }

  private static Optional<Long> number(Query query, String name, long max) {
    return query
        .value(name)
        .map(
            text -> {
              long number = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
              if (number < 1 || number > max) {
                String range = max == Long.MAX_VALUE ? "from 1" : "from 1 to " + max;
                throw new ApiException(
                    400, name + ": '" + text + "' (expected: a number " + range + ")");
              }
              return number;
            });
  }
}
