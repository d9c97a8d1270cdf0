package io.skep.agent.csi.grpc;

import io.skep.agent.csi.DriverException;
import io.skep.agent.csi.DriverPlace;
import io.skep.agent.csi.VolumeDriver;
import io.skep.model.VolumeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The paths at which a CSI driver mounts a volume, or its separate read-only mount. */
record MountFolders(DriverPlace place, VolumeId volume, boolean apart) {
  private static final Logger LOG = LoggerFactory.getLogger(MountFolders.class);

  String staging() {
    return place.staged().resolve(volume.value()).toString();
  }

  String target() {
    return place.published().resolve(name()).toString();
  }

  private String name() {
    return volume.value() + (apart ? "-ro" : "");
  }

  /** Creates the directories that CSI requires of its caller; returns the future mount. */
  VolumeDriver.Mounted prepare(boolean stages) {
    if (place.sharesPaths()) {
      make(place.published());
      if (stages) {
        make(Path.of(staging()));
      }
    }
    return new Published(place.onHost().resolve(name()), place.socket(), life(place.socket()));
  }

  private static void make(Path folder) {
    try {
      if (!Files.isDirectory(folder)) {
        Files.createDirectories(
            folder,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      }
    } catch (IOException e) {
      throw new DriverException("cannot make the folder " + folder + ": " + e);
    }
  }

  /** Removes the staging directory, unless it has entries or is a mount point. */
  void clear() {
    try {
      if (place.sharesPaths()) {
        Files.deleteIfExists(Path.of(staging()));
      }
    } catch (IOException e) {
      LOG.warn("the folder {} stays: {}", staging(), e.toString());
    }
  }

  /** Returns a value that changes when the driver restarts, because it recreates its socket. */
  private static String life(Path socket) {
    try {
      BasicFileAttributes file = Files.readAttributes(socket, BasicFileAttributes.class);
      return file.fileKey() + " " + file.lastModifiedTime();
    } catch (IOException e) {
      return "";
    }
  }

  /**
   * A mount counts as intact only while the same driver process runs, because a plugin's mounts
   * vanish, leaving an empty directory, when it is disabled or the engine stops.
   */
  private record Published(Path file, Path socket, String born) implements VolumeDriver.Mounted {
    @Override
    public String path() {
      return file.toString();
    }

    @Override
    public boolean isDevice() {
      try {
        return Files.readAttributes(file, BasicFileAttributes.class).isOther();
      } catch (IOException e) {
        return false;
      }
    }

    @Override
    public boolean isIntact() {
      return born.equals(life(socket));
    }
  }
}
