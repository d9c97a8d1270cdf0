package io.skep.model.data;

import io.skep.model.Immutable;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.DataPolicy;
import io.skep.model.stack.StackSpec;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A container, given by name and labels, that mounts a local volume for writing. */
public record VolumeWriter(String container, Map<String, String> labels, Program program) {
  public VolumeWriter {
    labels = Immutable.sortedOrEmpty(labels);
  }

  /** Returns the task's service name; empty for a standalone container or {@code skep run}. */
  public String serviceName() {
    // Checks the name too, because an image from docker commit inherits a task's labels.
    return container.equals(label("com.docker.swarm.task.name"))
            && !OneOffNames.isOneOff(new ServiceId(label("com.docker.swarm.service.id")))
        ? label("com.docker.swarm.service.name")
        : "";
  }

  /** Like {@link #serviceName}, but also returns the service of a {@code skep run} container. */
  public String ownerServiceName() {
    return container.equals(label("com.docker.swarm.task.name"))
        ? OneOffNames.realServiceName(label("com.docker.swarm.service.name"))
        : "";
  }

  /** Whether {@code docker compose up} created the container for the same stack service. */
  public boolean isComposeVersionOf(String service) {
    return composeService().filter(service::equals).isPresent();
  }

  /** Returns the equivalent stack service's name, if {@code docker compose up} created it. */
  public Optional<String> composeService() {
    return Optional.of(
            ComposeService.fullName(label(ComposeLabels.PROJECT), label(ComposeLabels.SERVICE)))
        .filter(_ -> serviceName().isEmpty() && label(ComposeLabels.ONE_OFF).equals("False"));
  }

  /** Whether a label allows the container to share any volume with other writers. */
  public boolean allowsSharing() {
    return label(DataPolicy.SHARE_LABEL).equals("true");
  }

  /** Whether both are tasks of the same slot, as during a start-first update. */
  public boolean isInSameSlot(VolumeWriter other) {
    return !serviceName().isEmpty()
        && !other.serviceName().isEmpty()
        && slotName().equals(other.slotName());
  }

  /**
   * Whether the two must not write to a volume concurrently. Different programs (image and command)
   * may. So may two tasks, unless the volume holds a database. A slot is one replica of a service.
   *
   * @param sharing {@code OPEN} allows all writers; {@code STACK} only different slots of one
   *     stack, because they were declared together
   * @param holdsDatabase whether the volume has the files of a database that does not lock them
   */
  public boolean conflictsWith(
      VolumeWriter other, ExpectedVolume.Sharing sharing, BooleanSupplier holdsDatabase) {
    if (sharing == ExpectedVolume.Sharing.OPEN || allowsSharing() || other.allowsSharing()) {
      return false;
    }
    if (isComposeVersionOf(other.serviceName()) || other.isComposeVersionOf(serviceName())) {
      return true;
    }
    boolean sameSlot = isInSameSlot(other);
    if (!sameSlot && !program.sameAs(other.program)) {
      return false;
    }
    if (serviceName().isEmpty() != other.serviceName().isEmpty()) {
      return true;
    }
    boolean declaredTogether =
        serviceName().equals(other.serviceName())
            || (!stack().isEmpty() && stack().equals(other.stack()));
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
