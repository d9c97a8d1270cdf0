package io.skep.api.record;

import io.skep.api.http.RequestTarget;
import io.skep.api.http.RoutePattern;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What an API request does, as the audit log describes it: a row of {@code operations.txt}. {@code
 * name} is the object in the path, or empty; {@code parameters} are the query keys to log.
 */
record Operation(String action, String kind, String name, List<String> parameters) {
  private record Row(String method, RoutePattern path, Operation operation) {}

  private static final List<Row> ROWS = loadRows();

  /** Looks up a request's operation; without a matching row, describes it by method and path. */
  static Operation of(String method, RequestTarget target) {
    List<String> segments = target.segments();
    for (Row row : ROWS) {
      Map<String, String> variables =
          row.method().equals(method) ? row.path().match(segments).orElse(null) : null;
      if (variables != null) {
        Operation template = row.operation();
        return new Operation(
            template.action,
            template.kind,
            variables.getOrDefault("name", ""),
            template.parameters);
      }
    }
    return new Operation("send", "request", method + " " + target.path(), List.of());
  }

  boolean is(String expectedAction, String expectedKind) {
    return action.equals(expectedAction) && kind.equals(expectedKind);
  }

  private static List<Row> loadRows() {
    try (InputStream in =
        Objects.requireNonNull(Operation.class.getResourceAsStream("operations.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> List.of(line.split(" +")))
          .map(
              cells ->
                  new Row(
                      cells.get(0),
                      RoutePattern.of(cells.get(1)),
                      new Operation(
                          cells.get(2).replace('-', ' '),
                          cells.get(3).replace('-', ' '),
                          "",
                          cells.subList(4, cells.size()))))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
