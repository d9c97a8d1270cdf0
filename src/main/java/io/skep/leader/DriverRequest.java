package io.skep.leader;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeEvent;
import io.skep.entity.volume.VolumeStep;
import io.skep.external.csi.DriverException;
import io.skep.external.csi.VolumeDriver;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.Decrypter;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.SecretId;
import io.skep.model.TaskId;
import io.skep.model.volume.ClusterVolumeSpec;
import io.skep.orchestrator.volume.VolumeCall;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.VolumeHandle;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One call to the CSI driver of a cluster volume, with the volume and its decrypted secrets, all
 * from one snapshot (view) of the swarm. {@code version} is the log index of the volume's last
 * change. Mounts and unmounts run on a node; the other steps run on the leader.
 */
public record DriverRequest(VolumeCall call, Volume volume, long version, Secrets secrets) {

  /** The volume's secret values, never to be printed, and the IDs of unreadable secrets. */
  public record Secrets(Map<String, String> values, List<String> unreadable) {
    @Override
    public String toString() {
      return values.keySet().toString();
    }
  }

  public static DriverRequest of(SwarmView view, VolumeCall call, Decrypter decrypter) {
    Versioned<Volume> entry =
        Objects.requireNonNull(view.shared().volumes().all().get(call.volume()));
    Map<String, String> values = new TreeMap<>();
    List<String> unreadable = new ArrayList<>();
    for (ClusterVolumeSpec.Credential each : entry.value().spec().clusterVolumeSpec().secrets()) {
      Optional.ofNullable(view.shared().secrets().get(new SecretId(each.secret())))
          .flatMap(
              secret ->
                  decrypter.decryptPayload(
                      EntityKind.SECRET.persistenceId(each.secret()), secret.value().sealed()))
          .ifPresentOrElse(
              bytes -> values.put(each.key(), new String(bytes, StandardCharsets.UTF_8)),
              () -> unreadable.add(each.secret()));
    }
    return new DriverRequest(call, entry.value(), entry.index(), new Secrets(values, unreadable));
  }

  private NodeId node() {
    return Objects.requireNonNull(call.node(), "a step on a node");
  }

  private Attachment attachment() {
    return volume.attachmentOn(node()).orElseThrow();
  }

  private VolumeHandle volumeHandle(Map<String, String> secretValues) {
    return new VolumeHandle(
        call.volume(),
        volume.spec().driver(),
        Objects.requireNonNull(volume.info(), "it was created"), // info: what the driver returned
        volume.mode(),
        call.node() == null ? Map.of() : attachment().context(),
        secretValues);
  }

  /** Returns the node's mount or unmount request. A "grant" is a task's right to the volume. */
  public AgentQuestion nodeRequest() {
    List<TaskId> writers =
        attachment().grants().stream()
            .filter(grant -> grant.writes() && call.tasks().contains(grant.task()))
            .map(Grant::task)
            .toList();
    return call.step() == VolumeStep.MOUNT
        ? new AgentQuestion.MountVolume(
            volumeHandle(secrets.values()), version, call.tasks(), writers)
        : new AgentQuestion.UnmountVolume(
            volumeHandle(Map.of()), version, call.tasks(), !writers.isEmpty(), node());
  }

  /** Converts the node's answer to an event; empty if the node did not attempt the call. */
  public Optional<VolumeEvent> outcome(AgentAnswer answer) {
    if (!(answer instanceof AgentAnswer.VolumeWork(String error))) {
      return Optional.empty();
    }
    if (!error.isEmpty()) {
      return Optional.of(call.failureEvent(error));
    }
    if (call.step() == VolumeStep.MOUNT) {
      return Optional.of(new VolumeEvent.VolumeMounted(node()));
    }
    return Optional.of(
        call.tasks().isEmpty()
            ? new VolumeEvent.VolumeUnmounted(node())
            : new VolumeEvent.VolumeReturned(node(), call.tasks())); // other tasks keep it mounted
  }

  /** Runs the call on the leader and returns the resulting event. Blocks up to the deadline. */
  public VolumeEvent execute(VolumeDrivers drivers, long deadline) {
    try (VolumeDriver driver = drivers.open(volume.spec().driver(), deadline)) {
      if (!secrets.unreadable().isEmpty()) {
        throw new DriverException(
            "the data of secret " + secrets.unreadable().getFirst() + " are lost");
      }
      return execute(driver);
    } catch (DriverException e) {
      return call.failureEvent(e.redactedMessage(secrets.values().values()));
    }
  }

  private VolumeEvent execute(VolumeDriver driver) {
    return switch (call.step()) {
      case CREATE -> {
        VolumeDriver.Created created = driver.create(volume.spec(), secrets.values());
        yield new VolumeEvent.VolumeProvisioned(created.info(), created.canDetach());
      }
      case ATTACH ->
          new VolumeEvent.VolumeAttached(
              node(),
              driver.attach(volumeHandle(secrets.values()), attachment().host().driverId()));
      case DETACH -> {
        // FENCING: the node has not confirmed the unmount, so only a detach can cut it off.
        boolean detached =
            driver.detach(volumeHandle(secrets.values()), attachment().host().driverId());
        yield !detached && volume.detaches() && attachment().phase() == Attachment.Phase.FENCING
            ? call.failureEvent(
                "driver " + volume.spec().driver() + " can no longer detach volumes")
            : new VolumeEvent.VolumeDetached(node());
      }
      case DELETE -> {
        driver.delete(volumeHandle(secrets.values()));
        yield new VolumeEvent.VolumeRemoved(true); // true: with its data
      }
      case MOUNT, UNMOUNT -> throw new IllegalStateException("not for the leader: " + call);
    };
  }
}
