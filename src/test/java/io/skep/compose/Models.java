package io.skep.compose;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.model.stack.StackService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Collectors;

/** Converts models that are written as YAML, in the shape that Compose prints. */
final class Models {
  private Models() {}

  static JsonNode yaml(String text) {
    try {
      return new YAMLMapper().readTree(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Converts a model as the stack {@code shop}; {@code readAs} may be empty. */
  static ComposeStack read(String model, String readAs, DeployedStack deployed) {
    return ComposeStack.of(
        "shop",
        new YAMLMapper().createObjectNode().put("readAs", readAs).set("compose", yaml(model)),
        deployed);
  }

  static ComposeStack read(String model) {
    return read(model, "", DeployedStack.NONE);
  }

  /** Returns a model whose service {@code web} has these keys. */
  static String web(String keys) {
    return "{services: {web: {image: a, " + keys + "}}}";
  }

  /** Returns the warnings about what a service does. */
  static List<String> changes(ComposeStack stack) {
    return stack.warnings().stream()
        .filter(line -> !stack.interpretation().harmlessWarnings().contains(line))
        .toList();
  }

  static DeployedStack deployed(ComposeStack stack, String... formats) {
    return new DeployedStack(
        stack.spec().services().stream()
            .collect(Collectors.toMap(StackService::name, StackService::spec)),
        List.of(formats));
  }
}
