package io.skep.model.template;

import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Expands Go templates, such as {@code {{.Task.Slot}}}, in the fields of a container spec. */
public final class SpecTemplates {

  /** The root value of the templates, which Go calls "dot". */
  private final Struct dot;

  private final ExpansionBudget budget = ExpansionBudget.forSpec(); // limits the work and output

  private SpecTemplates(TaskContext context) {
    this.dot = context.templateData();
  }

  /** Expands environment, mounts and hostname; a failure throws with Swarm's message. */
  public static ContainerSpec expand(ContainerSpec spec, TaskContext context) {
    SpecTemplates templates = new SpecTemplates(context);
    return spec.withHostnameEnvMounts(
        withErrorPrefix(
            "expanding hostname failed", () -> templates.expandNullable(spec.hostname())),
        withErrorPrefix("expanding env failed", () -> templates.expandEnvironment(spec.env())),
        withErrorPrefix("expanding mounts failed", () -> templates.expandMounts(spec.mounts())));
  }

  /** Returns the expanded hostname, if the spec has one; throws {@link TemplateException}. */
  public static Optional<String> hostname(ContainerSpec spec, TaskContext context) {
    return Optional.ofNullable(new SpecTemplates(context).expandNullable(spec.hostname()));
  }

  private interface Expansion<T extends @Nullable Object> {
    T expand();
  }

  private static <T extends @Nullable Object> T withErrorPrefix(
      String prefix, Expansion<T> expansion) {
    try {
      return expansion.expand();
    } catch (TemplateException e) {
      throw new TemplateException(prefix + ": " + e.message());
    }
  }

  private @Nullable String expandNullable(@Nullable String source) {
    return source == null ? null : expandText(source);
  }

  private String expandText(String source) {
    return Template.expand(source, dot, Map.of(), budget);
  }

  private @Nullable List<String> expandEnvironment(@Nullable List<String> lines) {
    if (lines == null) {
      return null;
    }
    List<String> expanded = new ArrayList<>();
    for (String line : lines) {
      int valueStart = line.indexOf('=') + 1;
      expanded.add(
          valueStart == 0
              ? line
              : line.substring(0, valueStart)
                  + withErrorPrefix(
                      "expanding env " + Lexer.quote(line),
                      () -> expandText(line.substring(valueStart))));
    }
    return expanded;
  }

  private @Nullable List<Mount> expandMounts(@Nullable List<Mount> mounts) {
    return mounts == null ? null : mounts.stream().map(this::expandMount).toList();
  }

  private Mount expandMount(Mount mount) {
    return new Mount(
        mount.type(),
        withErrorPrefix(
            "expanding mount source " + Lexer.quote("" + mount.source()),
            () -> expandNullable(mount.source())),
        withErrorPrefix(
            "expanding mount target " + Lexer.quote("" + mount.target()),
            () -> expandNullable(mount.target())),
        mount.readOnly(),
        mount.consistency(),
        mount.bindOptions(),
        expandVolumeOptions(mount.volumeOptions()),
        mount.imageOptions(),
        mount.tmpfsOptions(),
        mount.clusterOptions());
  }

  private @Nullable VolumeOptions expandVolumeOptions(@Nullable VolumeOptions options) {
    if (options == null) {
      return null;
    }
    LogDriver driver = options.driverConfig(); // the type is also used for volume drivers
    return new VolumeOptions(
        options.noCopy(),
        withErrorPrefix("expanding volume labels", () -> expandValues(options.labels())),
        options.subpath(),
        driver == null
            ? null
            : new LogDriver(
                driver.name(),
                withErrorPrefix(
                    "expanding volume driver options", () -> expandValues(driver.options()))));
  }

  private @Nullable Map<String, String> expandValues(@Nullable Map<String, String> source) {
    if (source == null) {
      return null;
    }
    Map<String, String> expanded = new TreeMap<>();
    source.forEach((key, value) -> expanded.put(key, expandText(value)));
    return expanded;
  }
}
