package io.skep.cli.compose;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.tools.ProcessContext;
import io.skep.compose.ComposeStack;
import io.skep.model.stack.StackSpec;
import io.skep.testbed.ComposeTools;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;

/** A user's machine with only some of Docker's tools, on which Compose files are read. */
final class Workstation {
  final Map<String, String> variables = new HashMap<>();
  final List<String> warnings = new ArrayList<>();
  final List<String> contexts = new ArrayList<>();
  final ArrayNode deployed = JsonNodeFactory.instance.arrayNode();
  byte[] input = new byte[0];

  private final Path home;

  Workstation(Path home) {
    this.home = home;
    variables.put("HOME", home.toString());
    variables.put("PATH", home.resolve("bin").toString());
  }

  static Workstation complete(Path home) throws IOException {
    return new Workstation(home).withCli().withCompose();
  }

  /** Adds the CLI, without a Compose plugin that this system may have. */
  Workstation withCli() throws IOException {
    return withScript(
        "docker", "[ \"$1\" != compose ] && exec '" + ComposeTools.directory() + "/docker' \"$@\"");
  }

  Workstation withCompose() throws IOException {
    return withScript(
        "docker-compose", "exec '" + ComposeTools.directory() + "/docker-compose' \"$@\"");
  }

  Workstation withScript(String name, String script) throws IOException {
    assertThat(write("bin/" + name, "#!/bin/sh\n" + script + "\n").toFile().setExecutable(true))
        .isTrue();
    return this;
  }

  Path write(String name, String text) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    return Files.writeString(file, text);
  }

  ObjectNode read(String stack, String... options) {
    return files(stack, options).body();
  }

  ComposeFiles files(String stack, String... options) {
    return CommandLine.populateCommand(new ComposeOptions(), options)
        .onDockerContext(contexts::add)
        .read(
            stack,
            () -> ComposeOptions.formatOf(deployed),
            warnings::add,
            new ProcessContext(home, variables, new ByteArrayInputStream(input)));
  }

  StackSpec stack(String name, String... options) {
    return ComposeStack.of(name, read(name, options)).spec();
  }
}
