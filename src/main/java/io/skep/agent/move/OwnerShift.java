package io.skep.agent.move;

import io.skep.agent.copy.Owners;
import io.skep.agent.engine.Confinement;
import io.skep.agent.engine.IdMap;
import java.util.function.LongUnaryOperator;

/**
 * Translates the UIDs and GIDs of moved files, so that containers see the same owners on both
 * nodes, whatever each engine's userns-remap is. An unmapped ID becomes -1.
 */
final class OwnerShift {
  private OwnerShift() {}

  static Owners between(Confinement from, Confinement to) {
    return new Owners(between(from.users(), to.users()), between(from.groups(), to.groups()));
  }

  private static LongUnaryOperator between(IdMap from, IdMap to) {
    return from.equals(to) ? id -> id : id -> onHost(to, inContainer(from, id));
  }

  private static long inContainer(IdMap map, long onHost) {
    long before = 0;
    for (IdMap.Range range : map.ranges()) {
      if (onHost >= range.first() && onHost - range.first() < range.count()) {
        return before + onHost - range.first();
      }
      before += range.count();
    }
    return -1;
  }

  private static long onHost(IdMap map, long inContainer) {
    long left = inContainer;
    for (IdMap.Range range : map.ranges()) {
      if (left >= 0 && left < range.count()) {
        return range.first() + left;
      }
      left -= range.count();
    }
    return -1;
  }
}
