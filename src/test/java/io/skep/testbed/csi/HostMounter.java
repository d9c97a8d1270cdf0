package io.skep.testbed.csi;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.Machine;
import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes real bind mounts on a test host.
 *
 * @param shell runs a script where the driver's paths apply: in the plugin, or on the host itself
 */
record HostMounter(Machine host, Consumer<String> shell) implements Mounter {

  /** Mounts in the host's own namespace. */
  static HostMounter direct(Machine host) {
    return new HostMounter(
        host,
        script -> {
          Ran ran = run(host, "sh", "-ec", script);
          if (ran.exit() != 0) {
            throw new IllegalStateException(ran.toString());
          }
        });
  }

  @Override
  public void mount(Path folder, String path, boolean readOnly) {
    // A remount does not propagate out of a plugin, so the flag is set on a mount in between.
    String bind =
        readOnly
            ? """
            between=$(mktemp -d)
            mount --bind "$from" "$between"
            mount -o remount,bind,ro "$between"
            mount --bind "$between" "$to"
            umount "$between"
            rmdir "$between"
            """
            : "mount --bind \"$from\" \"$to\"";
    shell.accept(
        "from="
            + quoted(folder.toString())
            + " to="
            + quoted(path)
            + "\nmkdir -p \"$to\"\n"
            + bind);
  }

  @Override
  public void unmount(String path) {
    shell.accept("umount " + quoted(path) + "\nrmdir " + quoted(path) + " || true");
  }

  @Override
  public boolean isMounted(Path folder, String path) {
    return MountTable.of(host, folder).stream().anyMatch(entry -> isAt(entry, path));
  }

  @Override
  public boolean isUsed(Path folder, Collection<String> own) {
    return MountTable.of(host, folder).stream()
        .anyMatch(entry -> own.stream().noneMatch(path -> isAt(entry, path)));
  }

  /**
   * Makes the mounts read-only, those of containers too. The kernel refuses that while a file is
   * open for writing, so such a process is killed, as the errors of a lost disk would end it.
   */
  @Override
  public void fence(Path folder) {
    // A mount that another one covers keeps its flag, but no path leads to it.
    Set<String> done = new HashSet<>();
    await("the fencing of " + host.name()).until(() -> fenceOnce(folder, done));
  }

  private boolean fenceOnce(Path folder, Set<String> done) {
    List<MountTable.Entry> writable =
        MountTable.of(host, folder).stream()
            .filter(entry -> entry.writable() && !done.contains(entry.mountId()))
            .toList();
    for (MountTable.Entry entry : writable) {
      if (done.contains(entry.mountId())) {
        continue;
      }
      if (remountReadOnly(entry)) {
        done.add(entry.mountId());
      } else if (MountTable.hasOpenForWriting(host, entry)) {
        run(host, "sh", "-c", "kill -KILL " + String.join(" ", toKill(entry, writable)));
      }
    }
    return writable.isEmpty();
  }

  /** In a container all processes end, as a server would start its writers again. */
  private static List<String> toKill(MountTable.Entry writer, List<MountTable.Entry> all) {
    List<String> sharing =
        all.stream()
            .filter(it -> it.mountId().equals(writer.mountId()))
            .map(MountTable.Entry::pid)
            .toList();
    return sharing.contains("1") ? List.of(writer.pid()) : sharing;
  }

  private boolean remountReadOnly(MountTable.Entry entry) {
    // The host's own program changes the namespace, since a container need not have one.
    String options = "--options=remount,bind,ro";
    return run(host, "mount", "-nc", "-N", entry.pid(), options, "none", entry.point()).exit() == 0;
  }

  /** Whether it is the mount at a path of the driver, as the driver or the host sees it. */
  private static boolean isAt(MountTable.Entry entry, String path) {
    return entry.point().endsWith(path)
        || (path.startsWith(Plugin.PROPAGATED)
            && entry
                .point()
                .endsWith("/propagated-mount" + path.substring(Plugin.PROPAGATED.length())));
  }

  private static Ran run(Machine host, String... command) {
    return Ran.of(host.inside(List.of(command)));
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
