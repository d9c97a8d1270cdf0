package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the contents of secrets and configs, byte for byte.
 *
 * @param variables those of {@code .env} that the shell does not have
 * @param included the values of the variables of secrets in included files, by the secrets' keys
 */
record Contents(
    Shell shell,
    Map<String, String> variables,
    Map<String, String> included,
    Consumer<String> warn) {
  private static final int LARGEST_MIB = 1;

  /** Returns them in base64 by key. One that is unreadable and unused leaves the model. */
  ObjectNode of(ObjectNode model, String section) throws IOException {
    Set<String> used = new HashSet<>();
    model
        .path("services")
        .forEach(service -> used.addAll(service.path(section).findValuesAsText("source")));
    ObjectNode contents = model.objectNode();
    List<String> problems = new ArrayList<>();
    for (String key : model.path(section).propertyStream().map(Map.Entry::getKey).toList()) {
      JsonNode declared = model.path(section).path(key);
      if (declared.path("external").asBoolean()
          || !(declared.has("file") || declared.has("environment"))) {
        continue;
      }
      try {
        byte[] bytes =
            declared.has("file")
                ? file(shell.resolve(declared.path("file").asText().replace("$$", "$")))
                : variable(
                    declared.path("environment").asText(),
                    section.equals("secrets") ? included.getOrDefault(key, "") : "");
        contents.put(key, Base64.getEncoder().encodeToString(bytes));
        // Some versions of Compose print the variable's value here.
        ((ObjectNode) declared).remove("content");
      } catch (IOException e) {
        if (used.contains(key)) {
          problems.add(section + "." + key + ": " + e.getMessage());
        } else {
          warn.accept(
              section + "." + key + ": left out, as no service uses it and " + e.getMessage());
          model.withObjectProperty(section).remove(key);
        }
      }
    }
    if (!problems.isEmpty()) {
      throw new IOException(String.join("; ", problems));
    }
    return contents;
  }

  private byte[] variable(String name, String ofInclude) throws IOException {
    String value = variables.get(name);
    byte[] bytes = value == null ? shell.bytes(name) : value.getBytes(UTF_8);
    if (bytes.length == 0 && ofInclude.isEmpty()) {
      throw new IOException(
          "the variable " + name + " is not set, or is empty; set it, or name an empty file");
    }
    return bytes.length == 0 ? ofInclude.getBytes(UTF_8) : bytes;
  }

  private static byte[] file(Path file) throws IOException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes((LARGEST_MIB << 20) + 1);
    } catch (IOException e) {
      String reason =
          switch (e) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            default -> e.getMessage();
          };
      throw new IOException(file + " cannot be read: " + reason, e);
    }
    if (bytes.length == 0 || bytes.length > LARGEST_MIB << 20) {
      throw new IOException(
          "%s is %s (expected: from 1 byte to %d MiB)"
              .formatted(file, bytes.length == 0 ? "empty" : "too large", LARGEST_MIB));
    }
    return bytes;
  }
}
