package io.skep.agent.csi;

import io.skep.model.spec.node.CsiInfo;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.protocol.VolumeHandle;
import java.util.Map;

/**
 * A connection to a driver on this host, with a deadline for all of its calls. Each method blocks,
 * may be repeated, and throws {@link DriverException}.
 */
public interface VolumeDriver extends AutoCloseable {

  /**
   * A volume that was created.
   *
   * @param detaches whether the driver attaches it to nodes, and so can cut one off
   */
  record Created(VolumeInfo info, boolean detaches) {}

  /** Where the engine finds a mounted volume. */
  interface Mounted {
    String path();

    /** Whether that is a block device, and not a folder. */
    boolean isDevice();

    /** Whether the mount is known to be there still. Its folder outlasts it. */
    boolean isIntact();
  }

  /** Returns what the driver says of this node. */
  CsiInfo describe();

  Created create(VolumeSpec spec, Map<String, String> secrets);

  /** Destroys the volume's data. */
  void delete(VolumeHandle volume);

  /** Attaches it to the node that the driver knows by this id, and returns the publish context. */
  Map<String, String> attach(VolumeHandle volume, String node);

  /** Detaches it, and returns whether the driver does such things at all. */
  boolean detach(VolumeHandle volume, String node);

  /** Stages it on this node, and publishes it for tasks that write, or for those that do not. */
  Mounted mount(VolumeHandle volume, boolean writes);

  /** Takes back what was published for a writer, if readers have a mount of their own. */
  void unmountWriter(VolumeHandle volume);

  void unmount(VolumeHandle volume);

  @Override
  void close();
}
