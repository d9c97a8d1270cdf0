package io.skep.external.csi.grpc;

import io.skep.external.csi.DriverException;
import io.skep.external.csi.DriverPaths;
import io.skep.external.csi.VolumeDriver;
import io.skep.model.VolumeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The paths at which a CSI driver mounts a volume, or its separate read-only mount. */
record MountDirectories(DriverPaths driverPaths, VolumeId volume, boolean separateReadOnly) {
  private static final Logger LOG = LoggerFactory.getLogger(MountDirectories.class);

  String staging() {
    return driverPaths.stagingDir().resolve(volume.value()).toString();
  }

  String target() {
    return driverPaths.publishDir().resolve(targetName()).toString();
  }

  private String targetName() {
    return volume.value() + (separateReadOnly ? "-ro" : "");
  }

  /** Creates the directories that CSI requires; returns the mount that the driver will make. */
  VolumeDriver.Mounted prepare(boolean needsStaging) {
    if (driverPaths.usesHostPaths()) {
      createDirectory(driverPaths.publishDir());
      if (needsStaging) {
        createDirectory(Path.of(staging()));
      }
    }
    return new PublishedMount(
        driverPaths.hostPublishDir().resolve(targetName()),
        driverPaths.socket(),
        driverInstance(driverPaths.socket()));
  }

  private static void createDirectory(Path directory) {
    try {
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(
            directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      }
    } catch (IOException e) {
      throw new DriverException("cannot create the directory " + directory + ": " + e);
    }
  }

  /** Removes the staging directory, unless it has entries or is a mount point. */
  void removeStaging() {
    try {
      if (driverPaths.usesHostPaths()) {
        Files.deleteIfExists(Path.of(staging()));
      }
    } catch (IOException e) {
      LOG.warn("cannot remove the directory {}: {}", staging(), e.toString());
    }
  }

  /** Returns a value that changes when the driver restarts, because it recreates its socket. */
  private static String driverInstance(Path socket) {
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
  private record PublishedMount(Path file, Path socket, String instanceAtMount)
      implements VolumeDriver.Mounted {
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
    public boolean isStillMounted() {
      return instanceAtMount.equals(driverInstance(socket));
    }
  }
}
