package io.skep.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.openapi.OpenApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The API reference is generated from {@code openapi.json} and {@code routes.txt}, which agree. */
final class ApiPageTest {
  private final GeneratedPage page = new GeneratedPage(Path.of("docs/reference/api.md"));
  private final List<Route> routes = Route.all();
  private final JsonNode document = OpenApi.build();
  private final List<Operation> operations = Operation.all(document);

  @Test
  void everyRouteOfSkepIsDescribed() {
    assertThat(routes.stream().filter(Route::isSkeps))
        .isNotEmpty()
        .allMatch(route -> operations.stream().anyMatch(route::covers), "is in openapi.json");
  }

  @Test
  void everyDescribedRouteHasAPermission() {
    assertThat(operations)
        .allMatch(
            operation -> routes.stream().anyMatch(route -> route.covers(operation)),
            "is in routes.txt");
  }

  @Test
  void everyDescribedRouteIsInASection() {
    assertThat(operations)
        .allMatch(operation -> tags().contains(operation.tag()), "has one of the tags " + tags());
  }

  @Test
  void skepsRoutesAreUpToDate() throws IOException {
    Markdown text = new Markdown();
    for (String tag : tags().stream().filter(tag -> !tag.equals("Docker")).toList()) {
      text.heading(3, tag);
      operations.stream()
          .filter(operation -> operation.tag().equals(tag))
          .sorted(Comparator.comparing(Operation::path))
          .forEach(operation -> describe(text, operation));
    }
    page.check("openapi.json", text.toString());
  }

  @Test
  void dockersRoutesAreUpToDate() throws IOException {
    Markdown text = new Markdown();
    text.table(
        List.of("Route", "Permission"),
        routes.stream()
            .filter(route -> !route.isSkeps() && !route.path().startsWith("/ui"))
            .map(route -> List.of(dockersName(route), route.permission()))
            .toList());
    page.check("routes.txt", text.toString());
  }

  private static String dockersName(Route route) {
    String path = route.path().replace("*}", "}").replace("{task}", "{id}");
    return "`" + route.method() + " " + path + "`";
  }

  private List<String> tags() {
    return document.path("tags").findValuesAsText("name");
  }

  private void describe(Markdown text, Operation operation) {
    Route route =
        routes.stream()
            .filter(each -> each.covers(operation))
            .findFirst()
            .orElseThrow(() -> new AssertionError(operation + " is not in " + Route.FILE));
    String summary = Markdown.withCode(operation.json().required("summary").asText());
    text.heading(4, "`" + operation + "`");
    text.paragraph(summary + ". Permission: " + route.permission() + ".");
    text.list(operation.details(document));
  }
}
