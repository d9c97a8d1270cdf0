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
 * Reads the revisions (past specs) of a service page by page. An older daemon returns all on one
 * page. With {@code fold}, consecutive scheduled runs or scalings are merged into one line. {@code
 * before} is a revision number, and {@code reveal} decides whether credentials are masked.
 */
record RevisionPages(ApiClient apiClient, String service, RevealOption reveal) {
  static final int MAX_PAGE_SIZE = 1_000;

  /** Returns the request path of a page; with no parameter set, that of all revisions. */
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
    return reveal.applyTo("/skep/v1/services/" + UrlText.encode(service) + "/revisions" + query);
  }

  /** Emits a page's lines, oldest first; returns the next {@code before}, or null at the end. */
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

  /** Whether a page has lines. It is empty if its revisions are archived or access is denied. */
  boolean hasAny(long before, int limit, boolean fold) {
    AtomicBoolean any = new AtomicBoolean();
    apiClient.forEach(path(before, limit, fold), _ -> any.set(true));
    return any.get();
  }
}
