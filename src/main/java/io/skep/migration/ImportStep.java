package io.skep.migration;

import io.skep.model.EntityKind;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.VolumeSpec;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an import does about one object.
 *
 * @param note for users; may be empty
 * @param work null unless the action is to create or to label
 */
public record ImportStep(
    Action action, EntityKind kind, String name, String note, @Nullable Work work) {
  /** What happens to the object. */
  public enum Action {
    CREATE,
    LABEL,
    /** The target has it already. */
    KEEP,
    SKIP,
    /** A later import can copy it. */
    WAIT,
    /** The user has to supply its content. */
    MISSING
  }

  /** A change of the target. */
  public sealed interface Work {}

  /**
   * Gives a node those of the labels whose keys it lacks.
   *
   * @param availability null to leave it as it is
   */
  public record LabelNode(String id, Map<String, String> labels, @Nullable String availability)
      implements Work {}

  /** Sets a label of a service. */
  public record LabelService(String id, String key, String value) implements Work {}

  /**
   * Replaces the ingress network.
   *
   * @param present the name of the one to remove; null if there is none
   * @param spec null to create none
   */
  public record ReplaceIngress(@Nullable String present, @Nullable NetworkSpec spec)
      implements Work {}

  /** Creates a network of the swarm. */
  public record CreateNetwork(NetworkSpec spec) implements Work {}

  /** Creates a secret, with its driver or the content that the user has supplied under its name. */
  public record CreateSecret(PayloadSpec spec) implements Work {}

  /** Creates a config. */
  public record CreateConfig(Inventory.Config config) implements Work {}

  /** Creates a cluster volume, for which its driver finds the storage of that name. */
  public record CreateVolume(VolumeSpec spec) implements Work {}

  /** Creates a service, once the ids of its secrets and configs are replaced by the target's. */
  public record CreateService(ServiceSpec spec) implements Work {}

  static ImportStep idle(Action action, EntityKind kind, String name, String note) {
    return new ImportStep(action, kind, name, note, null);
  }

  static ImportStep create(EntityKind kind, String name, Work work) {
    return new ImportStep(Action.CREATE, kind, name, "", work);
  }
}
