package io.skep.testbed.csi;

import java.util.List;

/** How a caller wants to use a volume: the {@code VolumeCapability} of CSI. */
public record Access(Mode mode, Type type, String fsType, List<String> flags) {

  /** The access modes of CSI 1.2, in the order of their numbers. */
  public enum Mode {
    UNKNOWN,
    SINGLE_NODE_WRITER,
    SINGLE_NODE_READER,
    MULTI_NODE_READER,
    MULTI_NODE_SINGLE_WRITER,
    MULTI_NODE_MULTI_WRITER;

    boolean singleNode() {
      return this == SINGLE_NODE_WRITER || this == SINGLE_NODE_READER;
    }
  }

  /** A block volume is only recorded as such; it is a folder like the others. */
  public enum Type {
    NONE,
    BLOCK,
    MOUNT
  }

  static Access of(Message capability) {
    long number = capability.message(3).number(1);
    Mode[] modes = Mode.values();
    Mode mode = number > 0 && number < modes.length ? modes[(int) number] : Mode.UNKNOWN;
    Type type = capability.has(2) ? Type.MOUNT : capability.has(1) ? Type.BLOCK : Type.NONE;
    Message mount = capability.message(2);
    return new Access(mode, type, mount.text(1), mount.texts(2));
  }
}
