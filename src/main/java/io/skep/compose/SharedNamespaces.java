package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.spec.ContainerOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Converts the Compose keys that share another container's namespaces or volumes. */
record SharedNamespaces(Project project) {
  /** A reference to another container; {@code service} is empty if that is outside the stack. */
  record Reference(Value origin, ContainerOption option, String service, String optionValue) {}

  List<Reference> references(Value service) {
    List<Reference> all = new ArrayList<>();
    if (!project.isCompose()) { // a file for docker stack deploy
      return all;
    }
    namespace(service.get("network_mode"), ContainerOption.NETWORK).ifPresent(all::add);
    namespace(service.get("pid"), ContainerOption.PID).ifPresent(all::add);
    namespace(service.get("ipc"), ContainerOption.IPC).ifPresent(all::add);
    for (Value item : service.get("volumes_from").items()) {
      String other = item.text().replaceFirst(":r[ow]$", "");
      all.add(
          reference(
              item,
              ContainerOption.VOLUMES_FROM,
              other.contains(":") ? other : ContainerOption.SERVICE_PREFIX + other,
              item.text().substring(other.length())));
    }
    return all;
  }

  private Optional<Reference> namespace(Value mode, ContainerOption option) {
    return mode.text().contains(":")
        ? Optional.of(reference(mode, option, mode.text(), ""))
        : Optional.empty();
  }

  private Reference reference(Value origin, ContainerOption option, String other, String suffix) {
    String name = other.substring(other.indexOf(':') + 1);
    Optional<String> service =
        other.startsWith(ContainerOption.SERVICE_PREFIX)
            ? Optional.of(name)
            : serviceOfContainer(name);
    if (service.isPresent() && !project.model().get("services").has(service.get())) {
      origin.refuse(
          "no service " + PlainText.quoted(name), "a service of the stack, in an enabled profile");
    }
    return new Reference(
        origin,
        option,
        service.orElse(""),
        service.map(key -> ContainerOption.SERVICE_PREFIX + project.serviceName(key)).orElse(other)
            + suffix);
  }

  private Optional<String> serviceOfContainer(String name) {
    return project.model().get("services").entries().stream()
        .filter(each -> each.get("container_name").text().equals(name))
        .map(Value::key)
        .findFirst();
  }

  void addTo(ContainerOptionLabels options, Value service) {
    options.putUnlessEmpty(
        ContainerOption.PID, service.get("pid"), unlessReference(service.get("pid")));
    options.putUnlessEmpty(
        ContainerOption.IPC, service.get("ipc"), unlessReference(service.get("ipc")));
    for (Reference each : references(service)) {
      options.add(each.option(), each.origin(), each.optionValue());
      if (each.service().isEmpty()) {
        each.origin().warn("that container must run on the service's node");
      }
    }
  }

  private static String unlessReference(Value mode) {
    return mode.text().contains(":") ? "" : mode.text();
  }
}
