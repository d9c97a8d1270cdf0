package io.skep.entity.volume;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The attachment of a cluster (CSI) volume to one node, from the moment it may be attached there.
 *
 * @param epoch distinguishes it from earlier and later attachments of the volume
 * @param since when the current phase began
 * @param context the publish context that the driver returned on attaching
 * @param grants the tasks on this node that may use the volume
 * @param presumed whether it is only assumed to exist, because the log may have lost events
 */
public record Attachment(
    Host host,
    long epoch,
    Phase phase,
    Instant since,
    Map<String, String> context,
    List<Grant> grants,
    boolean presumed) {

  /** A node, with the facts still needed after its removal. {@code driverId} is its CSI node ID. */
  public record Host(NodeId node, String hostname, String driverId) {
    /** Whether both are the same machine, which gets a new node id each time it joins a swarm. */
    public boolean sameMachine(Host other) {
      return node.equals(other.node)
          || (hostname.equals(other.hostname) && driverId.equals(other.driverId));
    }
  }

  /** The phases of an attachment, which only move forward. */
  public enum Phase {
    /** The driver may or may not have attached the volume. */
    ATTACHING,
    ATTACHED,
    MOUNTED,
    /** No task on the node needs the volume, but containers may still use it. */
    UNMOUNTING,
    DETACHING,
    /** Like {@link #DETACHING}, but the node has not confirmed the unmount. */
    FENCING,
    /** Detached; the node must remove a stale mount when it returns. */
    LEFT_OVER
  }

  public Attachment {
    context = Immutable.sortedOrEmpty(context);
    grants = List.copyOf(grants);
  }

  public NodeId node() {
    return host.node();
  }

  /** Whether more tasks on the node can use this attachment. */
  public boolean acceptsTasks() {
    return phase.compareTo(Phase.MOUNTED) <= 0;
  }

  /** Whether the node may still have access to the data. */
  public boolean mayHaveAccess() {
    return phase != Phase.LEFT_OVER;
  }

  public boolean hasGrantFor(TaskId task) {
    return grants.stream().anyMatch(grant -> grant.task().equals(task));
  }

  Attachment withPhase(Phase next, Instant now) {
    return new Attachment(
        host, epoch, next, now, context, next == Phase.LEFT_OVER ? List.of() : grants, presumed);
  }

  Attachment withGrants(List<Grant> newGrants) {
    return new Attachment(host, epoch, phase, since, context, newGrants, presumed);
  }
}
