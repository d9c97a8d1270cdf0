package io.skep.compose;

import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.container.AppArmorOptions;
import io.skep.model.spec.container.CredentialSpec;
import io.skep.model.spec.container.Privileges;
import io.skep.model.spec.container.SeccompOptions;
import io.skep.model.spec.container.SelinuxContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the capabilities and security options of a service in a Compose file. */
final class Security {
  private static final Pattern SUPPORTED =
      Pattern.compile(
          "no-new-privileges(:true|:false)?|(seccomp|apparmor):unconfined"
              + "|label:(disable|(user|role|type|level):.+)");

  private Security() {}

  static List<String> capabilities(Value list) {
    List<String> names =
        list.texts().stream().map(name -> name.strip().toUpperCase(Locale.ROOT)).toList();
    return names.contains("ALL")
        ? List.of("ALL")
        : names.stream()
            .filter(name -> !name.equals("RESET")) // the Docker CLI's pseudo-capability
            .map(name -> name.startsWith("CAP_") ? name : "CAP_" + name)
            .distinct()
            .sorted()
            .toList();
  }

  static Privileges privileges(
      Project project, Value service, ContainerOptionLabels containerOptions) {
    List<String> options = new ArrayList<>();
    if (project.appliesElseWarn(service.get("security_opt"))) { // not in a stack file
      for (Value item : service.get("security_opt").items()) {
        String option = item.text().replaceFirst("[=:]", ":");
        if (SUPPORTED.matcher(option).matches()) {
          options.add(option);
        } else if (!project.isCompose()) { // read by the rules of Skep 0.3.0
          item.ignore("only no-new-privileges, label, and unconfined seccomp or apparmor apply");
        } else if (option.startsWith("apparmor:")) {
          containerOptions.putUnlessEmpty(
              ContainerOption.APPARMOR, item, option.substring("apparmor:".length()));
        } else if (option.equals("systempaths:unconfined")) {
          containerOptions.putUnlessEmpty(ContainerOption.SYSTEMPATHS, item, "unconfined");
        } else {
          item.refuse(
              "no-new-privileges, label, apparmor, or unconfined seccomp or systempaths",
              KnownDifference.SECCOMP);
        }
      }
    }
    return new Privileges(
        credentials(service.get("credential_spec")),
        selinux(options),
        options.contains("seccomp:unconfined") ? new SeccompOptions("unconfined", null) : null,
        options.contains("apparmor:unconfined") ? new AppArmorOptions("disabled") : null,
        options.contains("no-new-privileges") || options.contains("no-new-privileges:true"));
  }

  private static @Nullable SelinuxContext selinux(List<String> options) {
    Map<String, String> label = new HashMap<>();
    options.stream()
        .filter(option -> option.startsWith("label:"))
        .map(option -> option.split(":", 3))
        .forEach(parts -> label.put(parts[1], parts[parts.length - 1]));
    return label.isEmpty()
        ? null
        : new SelinuxContext(
            label.containsKey("disable"),
            label.getOrDefault("user", ""),
            label.getOrDefault("role", ""),
            label.getOrDefault("type", ""),
            label.getOrDefault("level", ""));
  }

  private static @Nullable CredentialSpec credentials(Value spec) {
    spec.get("config").report(KnownDifference.WINDOWS);
    String file = spec.get("file").text();
    String registry = spec.get("registry").text();
    return file.isEmpty() && registry.isEmpty() ? null : new CredentialSpec("", file, registry);
  }
}
