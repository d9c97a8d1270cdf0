package io.skep.model.data;

import io.skep.model.Immutable;
import io.skep.model.OneOff;
import io.skep.model.ServiceId;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.DataPolicy;
import io.skep.model.stack.StackSpec;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A container that mounts a local volume for writing.
 *
 * @param container its name
 * @param labels those of the container
 */
public record VolumeWriter(String container, Map<String, String> labels, Program program) {
  /** Copies the labels. */
  public VolumeWriter {
    labels = Immutable.sortedOrEmpty(labels);
  }

  /** Returns the service of its task; empty for a plain container and for {@code skep run}. */
  public String service() {
    // A plain container has a task's labels too if its image was made by docker commit.
    return container.equals(label("com.docker.swarm.task.name"))
            && !OneOff.is(new ServiceId(label("com.docker.swarm.service.id")))
        ? label("com.docker.swarm.service.name")
        : "";
  }

  /** Returns the service of its task, or that of its {@code skep run}; else an empty text. */
  public String owner() {
    return container.equals(label("com.docker.swarm.task.name"))
        ? OneOff.ownerName(label("com.docker.swarm.service.name"))
        : "";
  }

  /** Whether {@code docker compose up} has made it for the file that this service comes from. */
  public boolean isComposeTwinOf(String service) {
    return composeService().filter(service::equals).isPresent();
  }

  /** Returns the name that its service has in a stack, if {@code docker compose up} has made it. */
  public Optional<String> composeService() {
    return Optional.of(
            ComposeService.fullName(label(ComposeLabels.PROJECT), label(ComposeLabels.SERVICE)))
        .filter(_ -> service().isEmpty() && label(ComposeLabels.ONE_OFF).equals("False"));
  }

  /** Whether its label allows it any volume, whoever else writes to that. */
  public boolean shares() {
    return label(DataPolicy.SHARE_LABEL).equals("true");
  }

  /** Whether both are tasks of one slot, as in an update that starts the new task first. */
  public boolean hasSlotOf(VolumeWriter other) {
    return !service().isEmpty()
        && !other.service().isEmpty()
        && slotName().equals(other.slotName());
  }

  /**
   * Whether the two must not write to a volume at once. Different programs may, and so may the
   * replicas and services of one stack, which were declared together.
   *
   * @param holdsDatabase whether the volume has the files of a database that takes no lock on them
   */
  public boolean conflictsWith(
      VolumeWriter other, ExpectedVolume.Sharing sharing, BooleanSupplier holdsDatabase) {
    if (sharing == ExpectedVolume.Sharing.OPEN || shares() || other.shares()) {
      return false;
    }
    if (isComposeTwinOf(other.service()) || other.isComposeTwinOf(service())) {
      return true;
    }
    boolean sameSlot = hasSlotOf(other);
    if (!sameSlot && !program.sameAs(other.program)) {
      return false;
    }
    if (service().isEmpty() != other.service().isEmpty()) {
      return true;
    }
    boolean declaredTogether =
        service().equals(other.service()) || (!stack().isEmpty() && stack().equals(other.stack()));
    return (sharing == ExpectedVolume.Sharing.STACK && (sameSlot || !declaredTogether))
        || program.runsDatabase()
        || holdsDatabase.getAsBoolean();
  }

  private String slotName() {
    return container.replaceFirst("\\.[^.]*$", "");
  }

  private String stack() {
    return label(StackSpec.NAMESPACE);
  }

  private String label(String name) {
    return labels.getOrDefault(name, "");
  }
}
