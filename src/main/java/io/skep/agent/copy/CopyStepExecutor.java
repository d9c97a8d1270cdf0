package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes, on the receiver, the steps that the sender writes in one pass of an rsync-like copy of
 * a directory tree. No step can reach outside the copy. The pool is a directory of numbered hard
 * links to some of its files, by which renamed and hard-linked files are reused.
 */
final class CopyStepExecutor {
  private final DataInputStream in;
  private final Directory pool;
  private final ContentReceiver receiver;
  private final boolean isFinalPass;
  private final List<Directory> directories = new ArrayList<>();
  private final List<String> path = new ArrayList<>();
  private String currentName = "";

  CopyStepExecutor(
      DataInputStream in, Directory pool, ContentReceiver receiver, boolean isFinalPass) {
    this.in = in;
    this.pool = pool;
    this.receiver = receiver;
    this.isFinalPass = isFinalPass;
  }

  void run(Directory root) throws IOException {
    directories.add(root);
    path.add("");
    try {
      while (!directories.isEmpty()) {
        Syscalls.throwIfInterrupted();
        execute(Step.read(in), directories.getLast());
      }
    } catch (FileException e) {
      path.add(currentName);
      throw e.withPath(path);
    } finally {
      directories.stream().skip(1).forEach(Directory::close);
    }
  }

  private void execute(Step step, Directory current) throws IOException {
    currentName = step == Step.LEAVE ? "" : Wire.readName(in);
    switch (step) {
      case ENTER -> enter(current, in.readBoolean());
      case LEAVE -> leave(current, Attributes.read(in), in.readLong());
      case REMOVE -> remove(current);
      case LINK -> { // links a file from the pool
        receiver.checkCanChange(0);
        pool.link(Long.toString(in.readLong()), current, currentName);
      }
      // adds to the pool
      case POOL -> current.link(currentName, pool, Long.toString(in.readLong()));
      // OPEN starts a regular file, NODE a special one; the boolean says whether it is new.
      case OPEN -> receiver.receiveFile(current, currentName, in.readBoolean());
      case NODE -> receiver.receiveSpecialFile(current, currentName, in.readBoolean());
      // read by receiveFile
      case WRITE, PUNCH, CLOSE -> throw Wire.unexpected(step + " outside a file");
    }
  }

  private void enter(Directory current, boolean isNew) throws IOException {
    if (directories.size() >= TreeWalk.MAX_DEPTH) {
      throw Wire.unexpected("more than " + TreeWalk.MAX_DEPTH + " levels of directories");
    }
    if (isNew) {
      // fails if out of space, or only comparing
      receiver.checkCanChange(ContentReceiver.INODE_BYTES);
      current.createDirectory(currentName);
    }
    Directory child = current.openSubdirectory(currentName);
    if (child == null) {
      throw new FileException("the copy has no such directory");
    }
    directories.add(child);
    path.add(currentName);
  }

  private void leave(Directory current, Attributes attributes, long checksum) throws IOException {
    if (checksum(current) != checksum) {
      throw new FileException("the copy of this directory has other entries than the original");
    }
    receiver.applyAttributes(attributes, current.inode(), current.inode().status());
    directories.removeLast();
    path.removeLast();
    if (!directories.isEmpty()) {
      current.close();
    }
  }

  // covers metadata only in the final pass
  private long checksum(Directory directory) throws IOException {
    long sum = 0;
    directory.rewind();
    NameIterator names = NameIterator.unsorted(directory);
    for (String each = names.next(); each != null; each = names.next()) {
      FileStatus status = isFinalPass ? directory.status(each) : null;
      sum +=
          status == null ? Checksum.of(each) : Checksum.of(each, status, IdMapping.IDENTITY, true);
    }
    return sum;
  }

  private void remove(Directory current) throws IOException {
    receiver.checkCanChange(0);
    try (Directory child = current.openSubdirectory(currentName)) {
      if (child == null) {
        current.removeFile(currentName);
      } else {
        Trees.deleteContents(child);
        current.removeEmptyDirectory(currentName);
      }
    }
  }
}
