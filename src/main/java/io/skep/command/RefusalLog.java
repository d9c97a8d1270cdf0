package io.skep.command;

import io.skep.model.EntityKind;
import io.skep.model.Meta;

/** Records refused commands in the audit trail. */
@FunctionalInterface
public interface RefusalLog {
  /**
   * Records a refused command, which changed nothing, with the message that the client received. If
   * there is no such object, {@code id} is the name that the client used. Must not block.
   */
  void recordRefusal(Meta meta, EntityKind kind, String id, String reason);
}
