package io.skep.migration;

import io.skep.model.EntityKind;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The planned action for one object when a Docker Swarm is imported into Skep (the target), with a
 * note for users, which may be empty, and the change to make, if there is one.
 */
public record ImportStep(
    Action action, EntityKind kind, String name, String note, @Nullable Work work) {
  public enum Action {
    CREATE,
    LABEL, // add labels to a node or service that the target already has
    /** The target already has the object. */
    KEEP,
    SKIP,
    /** Cannot be copied yet; a later import can. */
    WAIT,
    /** The user has to supply the secret's content. */
    MISSING
  }

  public sealed interface Work {}

  /** Adds the labels whose keys a node does not have, and sets the availability unless null. */
  public record LabelNode(String id, Map<String, String> labels, @Nullable String availability)
      implements Work {}

  public record LabelService(String id, String key, String value) implements Work {}

  /** Removes the ingress network with this name, and creates a new one. Either may be null. */
  public record ReplaceIngress(@Nullable String existing, @Nullable NetworkSpec spec)
      implements Work {}

  public record CreateNetwork(NetworkSpec spec) implements Work {}

  /** Creates a secret, with its driver or with the content that the user has supplied. */
  public record CreateSecret(PayloadSpec spec) implements Work {}

  public record CreateConfig(Inventory.Config config) implements Work {}

  /** Creates a cluster volume; its driver finds the existing storage by name. */
  public record CreateVolume(VolumeSpec spec) implements Work {}

  /** Creates a service. Its secret and config IDs must first be replaced by the target's. */
  public record CreateService(ServiceSpec spec) implements Work {}

  static ImportStep withoutWork(Action action, EntityKind kind, String name, String note) {
    return new ImportStep(action, kind, name, note, null);
  }

  static ImportStep create(EntityKind kind, String name, Work work) {
    return new ImportStep(Action.CREATE, kind, name, "", work);
  }
}
