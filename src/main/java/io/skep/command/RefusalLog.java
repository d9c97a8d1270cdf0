package io.skep.command;

import io.skep.model.EntityKind;
import io.skep.model.Meta;

/** Records refused commands in the audit trail. */
@FunctionalInterface
public interface RefusalLog {
  /**
   * Records a command that was refused and changed nothing. Must not block.
   *
   * @param kind the kind of object: swarm, node, service, task
   * @param id its id, or the name that the client used if there is no such object
   * @param reason the message that the client received
   */
  void refused(Meta meta, EntityKind kind, String id, String reason);
}
