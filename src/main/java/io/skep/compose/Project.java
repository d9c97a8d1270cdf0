package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.StackSpec;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A model, and the stack that it is read for. */
record Project(String stack, Value model, FileFormat format, DeployedStack deployed, Rules rules) {
  private static final int MAX_PAYLOAD_NAME_LENGTH = 64;

  Project(String stack, Value model, FileFormat format, DeployedStack deployed) {
    this(stack, model, format, deployed, Rules.of(deployed.swarm()));
  }

  /** Whether this is a Compose file, and gets what has changed since Skep 0.4.0. */
  boolean hasNewRules() {
    return isCompose() && rules == Rules.OF_0_5;
  }

  /** Returns the spec that a service of the model has in the swarm. */
  Optional<ServiceSpec> present(Value service) {
    return Optional.ofNullable(deployed.services().get(service(service.key())));
  }

  String scoped(String key) {
    return stack + "_" + key;
  }

  /** Returns the full name of a service. */
  String service(String key) {
    return isCompose() ? ComposeService.fullName(stack, key) : scoped(key);
  }

  boolean isCompose() {
    return format == FileFormat.COMPOSE;
  }

  /**
   * Whether a service has Compose's rules for restarts, health checks and templates. One that asks
   * for rolling updates, another mode or automation relies on Swarm's.
   */
  boolean hasComposeRules(Value service) {
    Value deploy = service.get("deploy");
    return isCompose()
        && deploy.get("mode").text().matches("|replicated")
        && Stream.of("update_config", "rollback_config").allMatch(key -> deploy.get(key).isBlank())
        && (deploy.get("labels").isBlank()
            || FormatSigns.areAboutData(deploy.get("labels").mapping().keySet()));
  }

  /** Whether a service is written with a swarm in mind. */
  boolean isForSwarm(Value service) {
    Value deploy = service.get("deploy");
    return !hasComposeRules(service)
        || deploy.get("replicas").isSet()
        || !deploy.get("placement").isBlank();
  }

  /** Returns the full name of a network, volume, secret or config. */
  String name(Value declared) {
    Value name = declared.get("name");
    if (declared.get("external").flag()) {
      return name.textOr(declared.key());
    }
    boolean generated = name.text().equals(model.get("name").textOr(stack) + "_" + declared.key());
    return generated ? scoped(declared.key()) : name.textOr(scoped(declared.key()));
  }

  /**
   * Returns the full name of a network. Unlike one of a host, one of the swarm has no dot and a
   * limited length.
   */
  String network(Value declared) {
    String name = name(declared);
    String prefix = name.startsWith(scoped("")) ? scoped("") : "";
    String dashed =
        ComposeService.shortened(
            prefix + name.substring(prefix.length()).replace('.', '-'),
            ComposeService.MAX_NAME_LENGTH);
    return isCompose()
            && (!declared.get("external").flag() || deployed.swarm().hasNetwork().test(dashed))
        ? dashed
        : name;
  }

  /** Returns the full name of a secret or config. */
  String payload(Value declared) {
    return isCompose() && !declared.get("external").flag()
        ? ComposeService.shortened(name(declared), MAX_PAYLOAD_NAME_LENGTH)
        : name(declared);
  }

  /** Returns the declaration that a service refers to. */
  Value declared(String section, String key, Value reference) {
    if (!model.get(section).has(key)) {
      reference.refuse(
          PlainText.quoted(key) + " is not declared", "a key of the top-level " + section);
    }
    return model.get(section).get(key);
  }

  /** Returns the labels of an object, with that of the stack. */
  Map<String, String> labels(Value owner) {
    Map<String, String> labels = owner.get("labels").mapping();
    labels.put(StackSpec.NAMESPACE, stack);
    return labels;
  }

  /** Whether to honour a key that {@code docker stack deploy} passes over; warns if not. */
  boolean honours(Value value) {
    if (format == FileFormat.STACK && !value.isBlank()) {
      value.ignore("docker stack deploy does the same; --read-as compose honours it");
    }
    return format != FileFormat.STACK && !value.isBlank();
  }
}
