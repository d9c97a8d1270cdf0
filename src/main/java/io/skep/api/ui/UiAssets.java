package io.skep.api.ui;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Serves the dashboard's static files, which need no build step and contain no swarm data. */
final class UiAssets {
  /** The libraries' paths inside their WebJars; the versions must match {@code pom.xml}. */
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "lib/uplot.js",
          "webjars/uplot/1.6.30/dist/uPlot.iife.min.js",
          "lib/uplot.css",
          "webjars/uplot/1.6.30/dist/uPlot.min.css",
          "lib/xterm.js",
          "webjars/xterm/4.9.0/lib/xterm.js",
          "lib/xterm.css",
          "webjars/xterm/4.9.0/css/xterm.css",
          "lib/xterm-addon-fit.js",
          "webjars/xterm-addon-fit/0.3.0/lib/xterm-addon-fit.js");

  private static final String LIT_PATH = "_static/lit-html/3.3.3/";
  private static final String LIT_MODULES =
      "lib/(lit-html|directive|directive-helpers|directives/(keyed|live|repeat))\\.js";

  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src data:; frame-ancestors 'none'; base-uri 'none'; object-src 'none'; form-action 'self'";

  private UiAssets() {}

  static ApiResponse serve(String name) {
    String library =
        name.matches(LIT_MODULES)
            ? LIT_PATH + name.substring("lib/".length())
            : LIBRARIES.get(name);
    if (library == null && !name.matches("([a-z]+/)?[a-z]+\\.(html|css|js)")) {
      throw new ApiException(404, "page not found");
    }
    try (InputStream in =
        UiAssets.class.getResourceAsStream(
            library == null ? name : "/META-INF/resources/" + library)) {
      if (in == null) {
        throw new ApiException(404, "page not found");
      }
      String type = name.substring(name.lastIndexOf('.') + 1).replace("js", "javascript");
      return new ApiResponse(
              200,
              Optional.of("text/" + type + "; charset=utf-8"),
              List.of(),
              new ApiResponse.InMemory(ByteString.fromArrayUnsafe(in.readAllBytes())))
          .with("Content-Security-Policy", CONTENT_SECURITY_POLICY)
          .with("X-Content-Type-Options", "nosniff")
          .with("Cache-Control", "no-cache");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
