package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes, on the receiver, the steps that the sender writes in one pass of a tree copy. No step
 * can reach outside the copy. The pool is a directory of numbered hard links to some of its files.
 */
final class Steps {
  private final DataInputStream in;
  private final Directory pool;
  private final ContentReceiver content;
  private final boolean last;
  private final List<Directory> directories = new ArrayList<>();
  private final List<String> path = new ArrayList<>();
  private String name = "";

  Steps(DataInputStream in, Directory pool, ContentReceiver content, boolean last) {
    this.in = in;
    this.pool = pool;
    this.content = content;
    this.last = last;
  }

  /** Executes steps until the sender leaves the root directory. */
  void run(Directory root) throws IOException {
    directories.add(root);
    path.add("");
    try {
      while (!directories.isEmpty()) {
        Kernel.stopIfInterrupted();
        take(Step.read(in), directories.getLast());
      }
    } catch (FileException e) {
      path.add(name);
      throw e.at(path);
    } finally {
      directories.stream().skip(1).forEach(Directory::close);
    }
  }

  private void take(Step step, Directory here) throws IOException {
    name = step == Step.LEAVE ? "" : Wire.readName(in);
    switch (step) {
      case ENTER -> enter(here, in.readBoolean());
      case LEAVE -> leave(here, Attributes.read(in), in.readLong());
      case REMOVE -> remove(here);
      case LINK -> {
        content.beforeChange(0);
        pool.link(Long.toString(in.readLong()), here, name);
      }
      case POOL -> here.link(name, pool, Long.toString(in.readLong()));
      case OPEN -> content.takeFile(here, name, in.readBoolean());
      case NODE -> content.takeNode(here, name, in.readBoolean());
      case WRITE, PUNCH, CLOSE -> throw Wire.unexpected(step + " outside a file");
    }
  }

  private void enter(Directory here, boolean isNew) throws IOException {
    if (directories.size() >= Walk.DEEPEST) {
      throw Wire.unexpected("more than " + Walk.DEEPEST + " levels of directories");
    }
    if (isNew) {
      content.beforeChange(ContentReceiver.INODE);
      here.createDirectory(name);
    }
    Directory below = here.enter(name);
    if (below == null) {
      throw new FileException("the copy has no such directory");
    }
    directories.add(below);
    path.add(name);
  }

  private void leave(Directory here, Attributes attributes, long checksum) throws IOException {
    if (checksum(here) != checksum) {
      throw new FileException("the copy of this directory has other entries than the original");
    }
    content.give(attributes, here.inode(), here.inode().status());
    directories.removeLast();
    path.removeLast();
    if (!directories.isEmpty()) {
      here.close();
    }
  }

  private long checksum(Directory directory) throws IOException {
    long sum = 0;
    directory.rewind();
    Names names = Names.unsorted(directory);
    for (String each = names.next(); each != null; each = names.next()) {
      Status status = last ? directory.status(each) : null;
      sum += status == null ? Checksum.of(each) : Checksum.of(each, status, Owners.SAME, true);
    }
    return sum;
  }

  private void remove(Directory here) throws IOException {
    content.beforeChange(0);
    try (Directory below = here.enter(name)) {
      if (below == null) {
        here.removeFile(name);
      } else {
        Trees.clear(below);
        here.removeEmptyDirectory(name);
      }
    }
  }
}
