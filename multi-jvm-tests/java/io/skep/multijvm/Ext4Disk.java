package io.skep.multijvm;

import java.nio.file.Path;

/** A small ext4 disk with a copy of a folder, whose place it takes until the host reboots. */
record Ext4Disk(Member member, Path folder, Path image) {

  /** Nothing may use the folder meanwhile. */
  static Ext4Disk over(Member member, Path folder, int megabytes, int inodes) {
    Ext4Disk disk = new Ext4Disk(member, folder, Path.of(folder + ".ext4"));
    member
        .shell(
            "mkfs.ext4 -q -m 0 -N %d -d %s %s %dM".formatted(inodes, folder, disk.image, megabytes))
        .orThrow();
    disk.mount();
    return disk;
  }

  private void mount() {
    member.shell("mount -o loop,errors=remount-ro %s %s".formatted(image, folder)).orThrow();
  }

  /** Fills the disk, and goes on taking what is freed, as when the engine removes containers. */
  Sickness.Sick fill() {
    member.shell(
        """
        cd %s || exit
        cat /dev/zero >filler; sync -f .
        (while [ -e filler ]; do cat /dev/zero; sleep 0.2; done) </dev/null >>filler 2>/dev/null &
        """
            .formatted(folder));
    return () -> member.shell("rm %s/filler".formatted(folder)).orThrow();
  }

  Sickness.Sick useUpInodes() {
    member.shell(
        "cd %s && mkdir many && seq -f many/%%g 100000 | xargs touch 2>&-".formatted(folder));
    return () -> member.shell("rm -r %s/many".formatted(folder)).orThrow();
  }

  /** Has the kernel find an error, after which it refuses all writes, also to open files. */
  void fail() {
    String device = "$(basename $(findmnt -no SOURCE -t ext4 -M %s | tail -n 1))".formatted(folder);
    member.shell("echo test >/sys/fs/ext4/%s/trigger_fs_error".formatted(device)).orThrow();
  }

  /** Checks the file system and mounts it again. Nothing may use the folder meanwhile. */
  void repair() {
    member
        .shell("umount -R %s && { e2fsck -fy %s || [ $? = 1 ]; }".formatted(folder, image))
        .orThrow();
    mount();
  }
}
