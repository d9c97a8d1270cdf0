package io.skep.agent.container;

import io.skep.model.OneOffNames;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.template.SpecTemplates;
import io.skep.model.template.TaskContext;
import io.skep.model.template.Template;
import io.skep.model.template.TemplateException;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.Payload;
import io.skep.protocol.TaskDependencies;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Expands the Go templates in a task's spec, and those in its secrets and configs. */
final class TaskTemplates {
  private TaskTemplates() {}

  private static TaskContext context(AssignedTask task) {
    TaskDependencies dependencies = task.dependencies();
    String slot = task.slot() == 0 ? task.nodeId().value() : Long.toString(task.slot());
    // A one-off task (skep run) sees the ID and name of the service that it was started from.
    return new TaskContext(
        OneOffNames.realServiceId(task.serviceId()).value(),
        OneOffNames.realServiceName(task.serviceName()),
        task.serviceLabels(),
        task.nodeId().value(),
        dependencies.hostname(),
        dependencies.os(),
        dependencies.architecture(),
        task.id().value(),
        task.name(),
        slot);
  }

  /** Expands one field of a spec that {@link #expandSpec} has accepted. */
  static String expandText(AssignedTask task, String template) {
    return Template.expand(template, context(task).templateData());
  }

  /** Returns the spec with its templates expanded; throws {@link TemplateException}. */
  static ContainerSpec expandSpec(AssignedTask task, ContainerSpec spec) {
    return SpecTemplates.expand(spec, context(task));
  }

  /**
   * Returns the file contents of a secret or config (the payload), or throws {@link
   * TemplateException}. {@code lookups} has, for "secret" and "config", a function from target name
   * to content.
   */
  static byte[] expandPayload(
      AssignedTask task,
      ContainerSpec expandedSpec,
      Payload payload,
      Map<String, Function<String, String>> lookups) {
    byte[] bytes = Base64.getDecoder().decode(payload.base64());
    if (payload.templating() == null) {
      return bytes;
    }
    if (!payload.templating().equals("golang")) {
      throw new TemplateException("unrecognized template type");
    }
    String source = new String(bytes, StandardCharsets.UTF_8);
    String out =
        Template.expand(
            source,
            context(task).templateData(),
            Map.of(
                "env", arguments -> envValue(expandedSpec, singleArgument("env", arguments)),
                "secret", arguments -> lookUp(lookups, "secret", arguments),
                "config", arguments -> lookUp(lookups, "config", arguments)));
    return out.getBytes(StandardCharsets.UTF_8);
  }

  private static String lookUp(
      Map<String, Function<String, String>> lookups, String kind, List<String> arguments) {
    Function<String, String> lookup = lookups.get(kind);
    return lookup == null ? "" : lookup.apply(singleArgument(kind, arguments));
  }

  private static String singleArgument(String function, List<String> arguments) {
    if (arguments.size() != 1) {
      throw new TemplateException(
          "wrong number of args for %s: want 1 got %d".formatted(function, arguments.size()));
    }
    return arguments.getFirst();
  }

  private static String envValue(ContainerSpec spec, String name) {
    List<String> lines = spec.env();
    return lines == null
        ? ""
        : lines.stream()
            .filter(line -> line.startsWith(name + "="))
            .map(line -> line.substring(name.length() + 1))
            .findFirst()
            .orElse("");
  }
}
