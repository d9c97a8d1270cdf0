package io.skep.cli.compose;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.tools.ProcessContext;
import io.skep.compose.PayloadFile;
import io.skep.model.spec.validation.PayloadSpecs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the contents of a Compose model's secrets and configs, byte for byte.
 *
 * @param variables the variables of {@code .env} that the shell does not set
 * @param includedValues by secret key, the values from the env files of included Compose files
 */
record PayloadReader(
    ProcessContext shell,
    Map<String, String> variables,
    Map<String, String> includedValues,
    Consumer<String> warn) {
  /** Returns base64 contents by key; drops unreadable, unused entries from the model's section. */
  ObjectNode readSection(ObjectNode model, String sectionName) throws IOException {
    Set<String> used = new HashSet<>();
    model
        .path("services")
        .forEach(service -> used.addAll(service.path(sectionName).findValuesAsText("source")));
    ObjectNode contents = model.objectNode();
    List<String> problems = new ArrayList<>();
    for (String key : model.path(sectionName).propertyStream().map(Map.Entry::getKey).toList()) {
      JsonNode declared = model.path(sectionName).path(key);
      if (declared.path("external").asBoolean()
          || !(declared.has("file") || declared.has("environment"))) {
        continue;
      }
      try {
        if (declared.has("file")) {
          readFile((ObjectNode) declared, sectionName).ifPresent(bytes -> contents.put(key, bytes));
        } else {
          String includedValue =
              sectionName.equals("secrets") ? includedValues.getOrDefault(key, "") : "";
          contents.put(
              key, base64(readVariable(declared.path("environment").asText(), includedValue)));
        }
        // Some versions of Compose put the variable's value into this field.
        ((ObjectNode) declared).remove("content");
      } catch (IOException e) {
        if (used.contains(key)) {
          problems.add(sectionName + "." + key + ": " + e.getMessage());
        } else {
          warn.accept(
              sectionName + "." + key + ": left out, as no service uses it and " + e.getMessage());
          model.withObjectProperty(sectionName).remove(key);
        }
      }
    }
    if (!problems.isEmpty()) {
      throw new IOException(String.join("; ", problems));
    }
    return contents;
  }

  private byte[] readVariable(String name, String includedValue) throws IOException {
    String value = variables.get(name);
    byte[] bytes = value == null ? shell.variableBytes(name) : value.getBytes(UTF_8);
    if (bytes.length == 0 && includedValue.isEmpty()) {
      throw new IOException(
          "the variable " + name + " is not set, or is empty; set it, or name an empty file");
    }
    return bytes.length == 0 ? includedValue.getBytes(UTF_8) : bytes;
  }

  /** Returns the content in base64, or marks in the model why a swarm cannot store it. */
  private Optional<String> readFile(ObjectNode declared, String sectionName) throws IOException {
    Path file = shell.resolve(declared.path("file").asText().replace("$$", "$"));
    int maxBytes =
        sectionName.equals("secrets")
            ? PayloadSpecs.SECRET_LIMIT_BYTES
            : PayloadSpecs.CONFIG_LIMIT_BYTES;
    boolean isDirectory = Files.isDirectory(file);
    byte[] bytes = isDirectory ? new byte[0] : read(file, maxBytes);
    if (bytes.length == 0 || bytes.length == maxBytes) {
      declared.put(
          PayloadFile.UNSENT_REASON,
          isDirectory
              ? "is a directory"
              : bytes.length == 0 ? "is empty" : "has %d KiB or more".formatted(maxBytes / 1024));
      return Optional.empty();
    }
    if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_EXECUTE)) {
      declared.put(PayloadFile.EXECUTABLE, true);
    }
    return Optional.of(base64(bytes));
  }

  private static byte[] read(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(maxBytes);
    } catch (IOException e) {
      String reason =
          switch (e) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            default -> e.getMessage();
          };
      throw new IOException(file + " cannot be read: " + reason, e);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
