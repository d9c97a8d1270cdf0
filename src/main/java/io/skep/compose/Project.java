package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.stack.StackSpec;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The context of one conversion: a Compose file's model (its normalized JSON), the name and current
 * state of the target stack, whether it is a Compose or a stack file, and which release's rules
 * apply.
 */
record Project(String stack, Value model, FileFormat format, DeployedStack deployed, Rules rules) {
  private static final int MAX_PAYLOAD_NAME_LENGTH = 64;

  Project(String stack, Value model, FileFormat format, DeployedStack deployed) {
    this(stack, model, format, deployed, Rules.of(deployed.swarm()));
  }

  /** Whether the format is Compose, with the conversion rules of Skep 0.5.0 and later. */
  boolean usesSkep05Rules() {
    return isCompose() && rules == Rules.V0_5;
  }

  Optional<ServiceSpec> deployedSpec(Value service) {
    return Optional.ofNullable(deployed.services().get(serviceName(service.key())));
  }

  String withStackPrefix(String key) {
    return stack + "_" + key;
  }

  String serviceName(String key) {
    return isCompose() ? ComposeService.fullName(stack, key) : withStackPrefix(key);
  }

  boolean isCompose() {
    return format == FileFormat.COMPOSE;
  }

  /**
   * Whether a service follows Compose for restarts, health checks and templates. It follows Swarm
   * if it has rolling updates, another mode, or deploy labels other than Skep's labels for volumes.
   */
  boolean followsComposeRules(Value service) {
    Value deploy = service.get("deploy");
    return isCompose()
        && deploy.get("mode").text().matches("|replicated")
        && Stream.of("update_config", "rollback_config").allMatch(key -> deploy.get(key).isBlank())
        && (deploy.get("labels").isBlank()
            || FormatDetection.areDataLabels(deploy.get("labels").mapping().keySet()));
  }

  /** Whether a service is evidently written for a swarm. */
  boolean isWrittenForSwarm(Value service) {
    Value deploy = service.get("deploy");
    return !followsComposeRules(service)
        || deploy.get("replicas").isSet()
        || !deploy.get("placement").isBlank();
  }

  /** Returns the full name of a declared network, volume, secret or config. */
  String fullName(Value declared) {
    Value name = declared.get("name");
    if (declared.get("external").flag()) {
      return name.textOr(declared.key());
    }
    boolean generated = name.text().equals(model.get("name").textOr(stack) + "_" + declared.key());
    return generated
        ? withStackPrefix(declared.key())
        : name.textOr(withStackPrefix(declared.key()));
  }

  /** Returns a network's full name. Swarm networks allow no dots and limit the length. */
  String networkName(Value declared) {
    String name = fullName(declared);
    String prefix = name.startsWith(withStackPrefix("")) ? withStackPrefix("") : "";
    String dashed =
        ComposeService.truncateWithHash(
            prefix + name.substring(prefix.length()).replace('.', '-'),
            ComposeService.MAX_NAME_LENGTH);
    return isCompose()
            && (!declared.get("external").flag() || deployed.swarm().hasNetwork().test(dashed))
        ? dashed
        : name;
  }

  /** Returns the full name of a secret or config, shortened to fit the length limit. */
  String payloadName(Value declared) {
    return isCompose() && !declared.get("external").flag()
        ? ComposeService.truncateWithHash(fullName(declared), MAX_PAYLOAD_NAME_LENGTH)
        : fullName(declared);
  }

  /** Returns the top-level declaration that a service refers to; reports it if missing. */
  Value declaration(String section, String key, Value reference) {
    if (!model.get(section).has(key)) {
      reference.refuse(
          PlainText.quoted(key) + " is not declared", "a key of the top-level " + section);
    }
    return model.get(section).get(key);
  }

  Map<String, String> labels(Value owner) {
    Map<String, String> labels = owner.get("labels").mapping();
    labels.put(StackSpec.NAMESPACE, stack);
    return labels;
  }

  /** Whether the key is set and applies. A stack file ignores it with a warning, as Docker does. */
  boolean appliesElseWarn(Value value) {
    if (format == FileFormat.STACK && !value.isBlank()) {
      value.ignore("docker stack deploy does the same; --read-as compose honours it");
    }
    return format != FileFormat.STACK && !value.isBlank();
  }
}
