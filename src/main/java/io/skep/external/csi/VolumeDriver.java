package io.skep.external.csi;

import io.skep.model.spec.node.CsiInfo;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import io.skep.protocol.VolumeHandle;
import java.util.Map;

/**
 * A connection to a CSI volume driver on this host, with one deadline for all of its calls. Each
 * method blocks, is idempotent, and throws {@link DriverException}.
 */
public interface VolumeDriver extends AutoCloseable {

  /** A new volume, and whether its driver can detach it from a node to revoke access. */
  record Created(VolumeInfo info, boolean canDetach) {}

  /** A mounted volume, with the path at which the Docker Engine finds it. */
  interface Mounted {
    String path();

    /** Whether the path is a block device instead of a directory. */
    boolean isDevice();

    /** Whether the volume is known to be still mounted. The directory remains after an unmount. */
    boolean isStillMounted();
  }

  /** Returns the driver's information about this node. */
  CsiInfo describe();

  Created create(VolumeSpec spec, Map<String, String> secrets);

  /** Destroys the volume's data. */
  void delete(VolumeHandle volume);

  /** Attaches the volume to the node with this driver-specific ID; returns the publish context. */
  Map<String, String> attach(VolumeHandle volume, String node);

  /** Detaches the volume, and returns whether the driver supports detaching at all. */
  boolean detach(VolumeHandle volume, String node);

  /** Stages the volume on this node, and publishes it read-write or read-only. */
  Mounted mount(VolumeHandle volume, boolean writable);

  /** Unpublishes the read-write mount, if read-only tasks have a separate mount. */
  void unmountWriter(VolumeHandle volume);

  void unmount(VolumeHandle volume);

  @Override
  void close();
}
