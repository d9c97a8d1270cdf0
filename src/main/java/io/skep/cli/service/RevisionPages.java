package io.skep.cli.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.cli.output.RevealOption;
import io.skep.model.UrlText;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the revisions of a service a page at a time. A daemon of an earlier release answers with
 * all of them, which then are the only page.
 */
record RevisionPages(ApiClient apiClient, String service, RevealOption reveal) {
  /** The most lines that a daemon puts on a page. */
  static final int LARGEST = 1_000;

  /** Returns the path of a page; without any wishes, that of all revisions. */
  String path(@Nullable Long before, @Nullable Integer limit, boolean fold) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    if (before != null) {
      query.add("before=" + before);
    }
    if (limit != null) {
      query.add("limit=" + limit);
    }
    if (fold) {
      query.add("fold=true");
    }
    return reveal.in("/skep/v1/services/" + UrlText.encode(service) + "/revisions" + query);
  }

  /**
   * Passes on the lines of a page, the oldest first.
   *
   * @return where the next page ends; null if this one has the first revision
   */
  @Nullable Long read(@Nullable Long before, int limit, boolean fold, Consumer<JsonNode> lines) {
    AtomicLong first = new AtomicLong();
    apiClient.forEach(
        path(before, limit, fold),
        line -> {
          long last = line.path("revision").asLong();
          first.compareAndSet(0, line.at("/folded/firstRevision").asLong(last));
          lines.accept(line);
        });
    return first.get() > 1 ? first.get() : null;
  }

  /** Whether a page has lines. Its revisions may be archived, or hidden from this client. */
  boolean hasAny(long before, int limit, boolean fold) {
    AtomicBoolean any = new AtomicBoolean();
    apiClient.forEach(path(before, limit, fold), _ -> any.set(true));
    return any.get();
  }
}
