package io.skep.compose;

import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.VolumeOptions;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Escapes the strings of a Compose service so that nodes do not expand them as Swarm templates.
 * Compose has no templates, and programs often get Go templates of their own in variables.
 */
record Templates(Project project, Value service) {
  private static final String ESCAPED_BRACES = "{{\"{{\"}}";

  /** Escapes a string in which nodes expand templates, unless the string is meant for Swarm. */
  String escape(Value origin, String text) {
    if (!text.contains("{{")) {
      return text;
    }
    boolean isSwarmTemplate = FormatDetection.hasSwarmTemplate(text);
    if (!project.isCompose() || (isSwarmTemplate && project.isWrittenForSwarm(service))) {
      if (!isSwarmTemplate && !text.contains(ESCAPED_BRACES)) {
        origin.warn(
            "{{ begins a template of Swarm; to keep it, write %s or use --read-as compose"
                .formatted(ESCAPED_BRACES));
      }
      return text;
    }
    if (isSwarmTemplate) {
      origin.warn("the template stays text, as under Compose; --read-as stack expands it");
    }
    return text.replace("{{", ESCAPED_BRACES);
  }

  Mount escapeMount(Mount mount) {
    VolumeOptions volume = mount.volumeOptions();
    LogDriver driver = volume == null ? null : volume.driverConfig(); // the volume's driver
    return new Mount(
        mount.type(),
        escapeMountField(mount.source()),
        escapeMountField(mount.target()),
        mount.readOnly(),
        mount.consistency(),
        mount.bindOptions(),
        volume == null
            ? null
            : new VolumeOptions(
                volume.noCopy(),
                escapeMountField(volume.labels()),
                volume.subpath(),
                driver == null
                    ? null
                    : new LogDriver(driver.name(), escapeMountField(driver.options()))),
        mount.imageOptions(),
        mount.tmpfsOptions(),
        mount.clusterOptions());
  }

  private @Nullable String escapeMountField(@Nullable String text) {
    return text == null ? null : escape(service.get("volumes"), text);
  }

  private @Nullable Map<String, String> escapeMountField(@Nullable Map<String, String> values) {
    if (values == null) {
      return null;
    }
    Map<String, String> escaped = new TreeMap<>();
    values.forEach((key, value) -> escaped.put(key, escape(service.get("volumes"), value)));
    return escaped;
  }
}
