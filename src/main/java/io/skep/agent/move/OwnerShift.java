package io.skep.agent.move;

import io.skep.agent.copy.IdMapping;
import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.IdMap;
import java.util.function.LongUnaryOperator;

/**
 * Translates the UIDs and GIDs of volume files that are copied to another node, so that containers
 * see the same owners whatever each Docker Engine's userns-remap is. An unmapped ID becomes -1.
 */
final class OwnerShift {
  private OwnerShift() {}

  static IdMapping between(Confinement from, Confinement to) {
    return new IdMapping(between(from.users(), to.users()), between(from.groups(), to.groups()));
  }

  private static LongUnaryOperator between(IdMap from, IdMap to) {
    return from.equals(to) ? id -> id : id -> toHostId(to, toContainerId(from, id));
  }

  private static long toContainerId(IdMap map, long hostId) {
    long offset = 0;
    for (IdMap.Range range : map.ranges()) {
      if (hostId >= range.first() && hostId - range.first() < range.count()) {
        return offset + hostId - range.first();
      }
      offset += range.count();
    }
    return -1;
  }

  private static long toHostId(IdMap map, long containerId) {
    long remaining = containerId;
    for (IdMap.Range range : map.ranges()) {
      if (remaining >= 0 && remaining < range.count()) {
        return range.first() + remaining;
      }
      remaining -= range.count();
    }
    return -1;
  }
}
