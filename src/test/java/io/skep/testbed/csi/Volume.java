package io.skep.testbed.csi;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the storage knows of one volume. */
final class Volume {

  private static final String PREFIX = "disk-";

  /** The context differs for each attachment, so that one from an earlier time is noticed. */
  record Attachment(Map<String, String> context, boolean readOnly) {}

  /** A mount at a staging path or a target path; a fenced one has lost its attachment. */
  record Mount(String host, String path, boolean staging, boolean readOnly, boolean fenced) {
    Mount asFenced() {
      return new Mount(host, path, staging, readOnly, true);
    }
  }

  final Path folder;
  final Access.Mode mode;
  final long bytes;
  final Map<String, String> context;
  final Map<String, String> topology;

  /** By the name of the host. */
  final Map<String, Attachment> attachments = new TreeMap<>();

  final List<Mount> mounts = new ArrayList<>();

  /** The record outlives the data, since a dead host may come back to unmount. */
  boolean deleted;

  Volume(
      Path folder,
      Access.Mode mode,
      long bytes,
      Map<String, String> context,
      Map<String, String> topology) {
    this.folder = folder;
    this.mode = mode;
    this.bytes = bytes;
    this.context = context;
    this.topology = topology;
  }

  /** The id differs from the name, so that a caller cannot take one for the other. */
  static String id(int number, String name) {
    return PREFIX + number + "-" + name;
  }

  static String nameOf(String id) {
    return id.replaceFirst("^" + PREFIX + "\\d+-", "");
  }

  List<Mount> mountsOn(String host) {
    return mounts.stream().filter(mount -> mount.host().equals(host)).toList();
  }
}
