package io.skep.entity.volume;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A volume on one node, from the moment that it may be attached there.
 *
 * @param epoch tells it from earlier and later attachments of the volume
 * @param since when its phase began
 * @param context what the driver has answered when it attached the volume
 * @param presumed whether it only stands for one of which the log may have lost the events
 */
public record Attachment(
    Host host,
    long epoch,
    Phase phase,
    Instant since,
    Map<String, String> context,
    List<Grant> grants,
    boolean presumed) {

  /**
   * A node, with what must be known of it after its removal.
   *
   * @param driverId the driver's name for it
   */
  public record Host(NodeId node, String hostname, String driverId) {
    /** Whether both are one machine, which gets another id each time that it joins a swarm. */
    public boolean sameMachine(Host other) {
      return node.equals(other.node)
          || (hostname.equals(other.hostname) && driverId.equals(other.driverId));
    }
  }

  /** How far it has come. Phases only move forward. */
  public enum Phase {
    /** The driver may or may not have attached it. */
    ATTACHING,
    ATTACHED,
    MOUNTED,
    /** No task needs it there, but containers may still use it. */
    UNMOUNTING,
    DETACHING,
    /** As {@link #DETACHING}, but the node has not confirmed that it is unmounted. */
    FENCING,
    /** It is detached, and the node must remove a dead mount when it returns. */
    LEFT_OVER
  }

  /** Copies the collections. */
  public Attachment {
    context = Immutable.sortedOrEmpty(context);
    grants = List.copyOf(grants);
  }

  public NodeId node() {
    return host.node();
  }

  /** Whether more tasks of its node can use it. */
  public boolean takesTasks() {
    return phase.compareTo(Phase.MOUNTED) <= 0;
  }

  /** Whether the node may still have access to the data. */
  public boolean counts() {
    return phase != Phase.LEFT_OVER;
  }

  /** Whether the task may use the volume. */
  public boolean serves(TaskId task) {
    return grants.stream().anyMatch(grant -> grant.task().equals(task));
  }

  Attachment in(Phase next, Instant now) {
    return new Attachment(
        host, epoch, next, now, context, next == Phase.LEFT_OVER ? List.of() : grants, presumed);
  }

  Attachment with(List<Grant> others) {
    return new Attachment(host, epoch, phase, since, context, others, presumed);
  }
}
