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

/**
 * The paths at which a driver mounts one volume.
 *
 * @param apart whether the target is the second one, for readers
 */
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

  /** Makes the folders that CSI expects of its caller, and returns where the volume will be. */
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

  /** Removes the folder for staging, unless anything is in it or mounted on it. */
  void clear() {
    try {
      if (place.sharesPaths()) {
        Files.deleteIfExists(Path.of(staging()));
      }
    } catch (IOException e) {
      LOG.warn("the folder {} stays: {}", staging(), e.toString());
    }
  }

  /** Identifies a process of a driver, as each one makes the socket anew. */
  private static String life(Path socket) {
    try {
      BasicFileAttributes file = Files.readAttributes(socket, BasicFileAttributes.class);
      return file.fileKey() + " " + file.lastModifiedTime();
    } catch (IOException e) {
      return "";
    }
  }

  /** A plugin's mounts end when it is disabled or the engine stops, and leave an empty folder. */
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
