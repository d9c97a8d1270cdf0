package io.skep.orchestrator.deploy.draft;

import io.skep.command.admission.SecretConfigRules;
import io.skep.entity.deployment.StackChanges.PayloadStep;
import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.Immutable;
import io.skep.model.SecretBox;
import io.skep.model.SecretId;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.PayloadSpecs;
import io.skep.model.stack.StackPayload;
import io.skep.model.stack.StackSpec;
import io.skep.state.ObjectName;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds or plans the swarm object for each secret or config ("payload") of a stack. Content is
 * immutable, so new content gets a new object: {@code NAME}, then {@code NAME.v2} and so on. The
 * name has no digest, because that would let its readers guess a secret.
 */
final class PayloadVersions {
  /** How many versions {@code --prune} keeps, for rollbacks. */
  private static final int KEPT_VERSIONS = 5;

  private static final int MAX_NAME_LENGTH = 64;
  private static final Pattern VERSIONED_NAME = Pattern.compile(".*\\.v([0-9]{1,9})");

  final List<PayloadStep> steps = new ArrayList<>();
  final List<SharedObject> compared = new ArrayList<>(); // versions whose content was read
  final List<SharedObject> outdated = new ArrayList<>(); // unused old versions to prune

  private final Map<ObjectName, SharedObject> chosen = new HashMap<>();
  private final Set<String> takenNames = new HashSet<>();
  private final SwarmView view; // the swarm's current state
  private final String stack;
  private final SecretBox box; // encrypts ("seals") and decrypts payloads
  private final Supplier<String> newIds;

  private record Version(SharedObject object, SealedPayload stored) {}

  PayloadVersions(SwarmView view, StackSpec stack, SecretBox box, Supplier<String> newIds) {
    this.view = view;
    this.stack = stack.name();
    this.box = box;
    this.newIds = newIds;
    Stream.concat(stack.secrets().stream(), stack.configs().stream())
        .forEach(each -> takenNames.add(each.name()));
  }

  /** Adds a secret or config of the stack; returns its validation error, if any. */
  Optional<SpecFault> add(EntityKind kind, StackPayload payload) {
    byte[] content = Base64.getDecoder().decode(payload.base64());
    Optional<SpecFault> fault =
        kind == EntityKind.SECRET
            ? PayloadSpecs.validateSecret(payload.spec(), content.length)
            : PayloadSpecs.validateConfig(payload.spec(), content.length);
    if (fault.isEmpty() && !chosen.containsKey(new ObjectName(kind, payload.name()))) {
      List<Version> versions = versionsNewestFirst(kind, payload.name());
      versions.forEach(each -> compared.add(each.object()));
      SharedObject object =
          versions.stream()
              .filter(each -> matches(each, payload.spec(), content))
              .findFirst()
              .map(same -> reuse(same, payload))
              .orElseGet(() -> create(kind, payload, content, versions));
      chosen.put(new ObjectName(kind, payload.name()), object);
      versions.stream()
          .filter(each -> belongsToStack(each.stored()) && !each.object().equals(object))
          .skip(KEPT_VERSIONS - 1)
          .map(Version::object)
          .filter(each -> isUnused(view, each))
          .forEach(outdated::add);
    }
    return fault;
  }

  /** Returns the object for a name in the stack's files: the stack's own, or an external one. */
  Optional<SharedObject> named(EntityKind kind, String name) {
    return Optional.ofNullable(chosen.get(new ObjectName(kind, name)))
        .or(() -> view.shared().named(kind, name).map(id -> new SharedObject(kind, id, name)));
  }

  private List<Version> versionsNewestFirst(EntityKind kind, String name) {
    Map<?, Versioned<SealedPayload>> all =
        kind == EntityKind.SECRET ? view.shared().secrets() : view.shared().configs();
    return all.entrySet().stream()
        .sorted(Comparator.comparingLong(each -> -each.getValue().createdIndex()))
        .map(
            each ->
                new Version(
                    new SharedObject(
                        kind, each.getKey().toString(), each.getValue().value().name()),
                    each.getValue().value()))
        .filter(
            each ->
                each.stored().name().equals(name)
                    || (belongsToStack(each.stored())
                        && name.equals(
                            labels(each.stored().spec()).get(PayloadSpec.VERSION_OF_LABEL))))
        .toList();
  }

  private boolean belongsToStack(SealedPayload stored) {
    return stack.equals(labels(stored.spec()).get(StackSpec.NAMESPACE));
  }

  private static Map<String, String> labels(PayloadSpec spec) {
    return Immutable.sortedOrEmpty(spec.labels());
  }

  private boolean matches(Version version, PayloadSpec spec, byte[] content) {
    boolean hasDriver = version.object().kind() == EntityKind.SECRET && spec.hasDriver();
    return Objects.equals(version.stored().spec().templating(), spec.templating())
        && Objects.equals(version.stored().spec().driver(), spec.driver())
        && (hasDriver
            ? driverLabels(version.stored().spec()).equals(driverLabels(spec))
            : box.decryptPayload(version.object().persistenceId(), version.stored().sealed())
                .filter(stored -> MessageDigest.isEqual(stored, content))
                .isPresent());
  }

  /** Returns the labels by which a secret driver selects the value, which stand in for content. */
  private static Map<String, String> driverLabels(PayloadSpec spec) {
    Map<String, String> labels = new TreeMap<>(labels(spec));
    labels.remove(PayloadSpec.VERSION_OF_LABEL);
    return labels;
  }

  /** Whether the swarm would allow the object's removal, which means that nothing uses it. */
  private static boolean isUnused(SwarmView view, SharedObject object) {
    return (object.kind() == EntityKind.SECRET
            ? SecretConfigRules.of(new SecretId(object.id()), new RemovePayload())
            : SecretConfigRules.of(new ConfigId(object.id()), new RemovePayload()))
        .check(view)
        .isEmpty();
  }

  private SharedObject reuse(Version version, StackPayload payload) {
    PayloadSpec desired = spec(payload, version.object().name());
    if (belongsToStack(version.stored()) && !desired.equals(version.stored().spec())) {
      steps.add(new PayloadStep(version.object(), version.stored().spec(), desired, null));
    }
    return version.object();
  }

  private SharedObject create(
      EntityKind kind, StackPayload payload, byte[] content, List<Version> versions) {
    SharedObject object =
        new SharedObject(
            kind,
            newIds.get(),
            versions.isEmpty()
                ? payload.name()
                : nextName(kind, payload.name(), versions.getFirst().object().name()));
    steps.add(
        new PayloadStep(
            object,
            null,
            spec(payload, object.name()),
            box.sealPayload(object.persistenceId(), content)));
    return object;
  }

  private String nextName(EntityKind kind, String baseName, String newestName) {
    Matcher numbered = VERSIONED_NAME.matcher(newestName);
    for (long number =
            !newestName.equals(baseName) && numbered.matches()
                ? Long.parseLong(numbered.group(1)) + 1
                : 2;
        ;
        number++) {
      String suffix = ".v" + number;
      String name =
          baseName.substring(0, Math.min(baseName.length(), MAX_NAME_LENGTH - suffix.length()))
              + suffix;
      if (view.shared().named(kind, name).isEmpty() && takenNames.add(name)) {
        return name;
      }
    }
  }

  private static PayloadSpec spec(StackPayload payload, String name) {
    Map<String, String> labels = new TreeMap<>(labels(payload.spec()));
    if (!name.equals(payload.name())) {
      labels.put(PayloadSpec.VERSION_OF_LABEL, payload.name());
    }
    return new PayloadSpec(name, labels, payload.spec().driver(), payload.spec().templating());
  }
}
