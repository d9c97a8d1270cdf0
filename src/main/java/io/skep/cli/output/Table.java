package io.skep.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Formats rows as columns that are as wide as their longest value. */
public final class Table {
  private static final String SEPARATOR = "  ";

  private final List<List<String>> rows = new ArrayList<>();

  public Table(String... titles) {
    rows.add(List.of(titles));
  }

  /** Returns a table with a row for each JSON object, and a column for each field. */
  public static Table of(JsonNode objects, String... fields) {
    Table table =
        new Table(
            Stream.of(fields).map(field -> field.toUpperCase(Locale.ROOT)).toArray(String[]::new));
    objects.forEach(
        each ->
            table.add(
                Stream.of(fields)
                    .map(field -> each.path(field).asText(""))
                    .toArray(String[]::new)));
    return table;
  }

  public void add(String... cells) {
    rows.add(List.of(cells));
  }

  public void print(PrintWriter out) {
    int columns = rows.getFirst().size();
    int[] widths = new int[columns];
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], Columns.width(row.get(i)));
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < columns; i++) {
        line.append(Columns.padded(row.get(i), widths[i])).append(SEPARATOR);
      }
      out.println(line.toString().stripTrailing());
    }
  }
}
