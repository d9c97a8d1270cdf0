package io.skep.cli.client;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.external.files.TextFile;
import io.skep.model.json.PlainJson;
import io.skep.model.spec.validation.UnknownKey;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads a service spec from a JSON file, which may be {@code docker service inspect} output. */
public final class SpecFile {
  private static final String EXPECTED = " (expected: the spec of one service, as a JSON object)";

  private SpecFile() {}

  /**
   * Returns the spec, or throws {@link CommandFailed}. An unknown key that looks like a typo is
   * refused. Any other only causes a warning, because it may come from a later Docker release.
   */
  public static ObjectNode read(Path file, PrintWriter warnings) {
    JsonNode json = parse(file);
    JsonNode service = json.isArray() && json.size() == 1 ? json.path(0) : json;
    if (!((service.has("Spec") ? service.path("Spec") : service) instanceof ObjectNode spec)) {
      throw new CommandFailed(file + " has no spec" + EXPECTED);
    }
    if (spec.isEmpty()) {
      throw new CommandFailed(file + " is empty" + EXPECTED);
    }
    List<String> mistyped = new ArrayList<>();
    for (UnknownKey key : UnknownKey.findInServiceSpec(spec)) {
      String message = "unknown key " + printable(key.path());
      if (key.suggestion() == null) {
        warnings.println("skep: warning: " + file + ": " + message + " is ignored");
      } else {
        mistyped.add(message + " (expected: " + key.suggestion() + ")");
      }
    }
    warnings.flush();
    if (!mistyped.isEmpty()) {
      throw new CommandFailed(file + ": " + String.join("; ", mistyped));
    }
    return spec;
  }

  private static JsonNode parse(Path file) {
    try {
      String text = TextFile.read(file);
      return PlainJson.MAPPER
          .reader()
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
          .readTree(text.isBlank() ? "{}" : text);
    } catch (JsonProcessingException e) {
      JsonLocation location = e.getLocation();
      // Cut off Jackson's advice about its own settings.
      String reason = e.getOriginalMessage().split(" \\((start marker|bound as|not recognized)")[0];
      throw new CommandFailed(
          file
              + (location == null ? "" : ": line " + location.getLineNr())
              + ": "
              + printable(reason)
              + EXPECTED);
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()));
    }
  }

  private static String printable(String text) {
    return text.replaceAll("\\p{C}", "?");
  }
}
