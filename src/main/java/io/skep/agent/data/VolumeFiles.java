package io.skep.agent.data;

import com.fasterxml.jackson.core.JacksonException;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.VolumeStore;
import io.skep.files.AtomicFile;
import io.skep.model.data.CopyState;
import io.skep.model.data.FoundVolume;
import io.skep.model.json.StoredJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inspects local volumes in the engine's volumes directory, and marks each with an ID. The mark is
 * a file beside the volume's {@code _data}, so containers cannot see it and it is deleted with the
 * volume. Each volume ID starts with the ID of the volumes directory (the disk ID), which
 * distinguishes a removed volume from one whose disk is missing. Thread-safe.
 */
public final class VolumeFiles implements VolumeDisk {
  private static final String DISK_FILE = "skep-disk-id";

  public static final String MARK_FILE = "skep-volume.json";

  private static final String DATA = "_data";
  private static final Duration FOLDER_CACHE_TIME = Duration.ofMinutes(1);

  /** PostgreSQL's lock file does not work between containers, and Redis has none. */
  private static final Set<String> DATABASE_FILES =
      Set.of("postmaster.pid", "dump.rdb", "appendonly.aof", "appendonlydir");

  private static final int MAX_SEARCH_DEPTH = 3;
  private static final int MAX_SEARCHED_ENTRIES = 200;

  /**
   * The content of {@link #MARK_FILE}.
   *
   * @param inode the inode of the volume's data directory
   * @param sealed whether the volume was seen with files while idle, and no task has run since
   */
  record Mark(String id, long inode, boolean sealed) {}

  private record Folder(Optional<Path> path, long foundAt) {}

  private final Engine engine;
  private final MovedAway movedAway;
  private volatile @Nullable Folder folder;

  public VolumeFiles(Engine engine) {
    this.engine = engine;
    this.movedAway = new MovedAway(engine);
  }

  public MovedAway movedAway() {
    return movedAway;
  }

  @Override
  public void refresh() {
    folder = null;
  }

  /** Returns the engine's volumes directory; empty if this process cannot access it. */
  private Optional<Path> folder() {
    Folder known = folder;
    if (known == null
        || System.nanoTime() - known.foundAt() > FOLDER_CACHE_TIME.toNanos()
        || known.path().filter(Files::notExists).isPresent()) {
      try {
        // A non-root daemon may find the directory but be unable to read it.
        known =
            new Folder(
                Optional.of(engine.volumes().folder()).filter(Files::isReadable),
                System.nanoTime());
      } catch (EngineException e) {
        if (e.isTemporary()) {
          throw e;
        }
        known = new Folder(Optional.empty(), System.nanoTime());
      }
      folder = known;
    }
    return known.path();
  }

  @Override
  public FoundVolume look(String name) throws IOException {
    Path volumes = folder().orElse(null);
    String disk = volumes == null ? "" : read(volumes.resolve(DISK_FILE));
    FoundVolume plain = volumes == null ? null : found(volumes, name, data(volumes, name), disk);
    if (plain != null && plain.files() == CopyState.FILLED && plain.sameDirectory()) {
      return plain; // The usual case needs no call to the engine.
    }
    VolumeStore.Volume volume = engine.volumes().find(name).orElse(null);
    if (volume == null) {
      boolean copiedIn = plain != null && plain.files() == CopyState.FILLED;
      return copiedIn
          ? Objects.requireNonNull(plain)
          : FoundVolume.unmarked(false, CopyState.EMPTY, disk);
    }
    Optional<Path> data = Optional.ofNullable(volumes).flatMap(it -> directory(it, name, volume));
    return volumes == null || data.isEmpty()
        ? FoundVolume.unmarked(true, CopyState.UNKNOWN, disk)
        : found(volumes, name, data.get(), disk);
  }

  private static FoundVolume found(Path volumes, String name, Path data, String disk)
      throws IOException {
    CopyState files;
    try {
      files = hasFiles(data) ? CopyState.FILLED : CopyState.EMPTY;
    } catch (AccessDeniedException e) {
      return FoundVolume.unmarked(true, CopyState.UNKNOWN, disk);
    }
    Mark mark = readMark(volumes.resolve(name)).orElse(null);
    return mark == null
        ? FoundVolume.unmarked(true, files, disk)
        : new FoundVolume(
            true,
            files,
            mark.id(),
            Files.exists(data) && mark.inode() == inode(data),
            mark.sealed(),
            disk);
  }

  /** Returns a volume's data directory; empty if its files are visible only while mounted. */
  private static Optional<Path> directory(Path volumes, String name, VolumeStore.Volume volume) {
    String device = volume.options().getOrDefault("device", "");
    if (!volume.driver().equals("local")) {
      return Optional.empty();
    }
    if (device.isEmpty()) {
      return Optional.of(data(volumes, name));
    }
    return volume.options().getOrDefault("o", "").contains("bind") && device.startsWith("/")
        ? Optional.of(onEngineHost(volumes, Path.of(device)))
        : Optional.empty();
  }

  private static Path data(Path volumes, String name) {
    Path data = volumes.resolve(name).resolve(DATA);
    try {
      Path target = Files.isSymbolicLink(data) ? Files.readSymbolicLink(data) : null;
      return target != null && target.isAbsolute() ? onEngineHost(volumes, target) : data;
    } catch (IOException e) {
      return data;
    }
  }

  /**
   * Translates an absolute path on the engine's host for this process. If the two have different
   * mount namespaces, {@code volumes} is below {@code /proc/PID/root}, and so is the result.
   */
  private static Path onEngineHost(Path volumes, Path absolute) {
    return volumes.startsWith("/proc")
        ? Path.of("/" + volumes.subpath(0, 3), absolute.toString())
        : absolute;
  }

  /** Whether the directory has any entry other than {@code lost+found}. */
  static boolean hasFiles(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.anyMatch(entry -> !entry.endsWith("lost+found"));
    } catch (NoSuchFileException e) {
      return false;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public synchronized FoundVolume mark(String name, boolean sealed) throws IOException {
    FoundVolume found = look(name);
    Path volumes = folder().orElse(null);
    if (volumes == null || !found.exists() || found.files() == CopyState.UNKNOWN) {
      return found;
    }
    movedAway.forget(volumes, name);
    if (!found.validId().isEmpty() && found.sealed() == sealed) {
      return found;
    }
    String disk = found.disk();
    if (disk.isEmpty()) {
      disk = randomId();
      AtomicFile.replace(
          volumes.resolve(DISK_FILE), disk.getBytes(StandardCharsets.UTF_8), AtomicFile.PRIVATE);
    }
    Path data =
        engine
            .volumes()
            .find(name)
            .flatMap(it -> directory(volumes, name, it))
            .orElse(data(volumes, name));
    String id = found.validId().isEmpty() ? disk + "-" + randomId() : found.id();
    AtomicFile.replace(
        volumes.resolve(name).resolve(MARK_FILE),
        StoredJson.MAPPER.writeValueAsBytes(new Mark(id, inode(data), sealed)),
        AtomicFile.PRIVATE);
    return new FoundVolume(true, found.files(), id, true, sealed, disk);
  }

  private static String randomId() {
    return UUID.randomUUID().toString().substring(24);
  }

  private static long inode(Path directory) throws IOException {
    return (Long) Files.getAttribute(directory, "unix:ino");
  }

  /** Reads a volume's mark. A corrupt mark counts as absent, so a volume with files is accepted. */
  private static Optional<Mark> readMark(Path volume) throws IOException {
    String text = read(volume.resolve(MARK_FILE));
    try {
      return text.isEmpty()
          ? Optional.empty()
          : Optional.ofNullable(StoredJson.MAPPER.readValue(text, Mark.class))
              .filter(mark -> mark.id() != null);
    } catch (JacksonException e) {
      return Optional.empty();
    }
  }

  private static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(1024), StandardCharsets.UTF_8).strip();
    } catch (NoSuchFileException e) {
      return "";
    }
  }

  @Override
  public Optional<String> movedTo(String name) throws IOException {
    Path volumes = folder().orElse(null);
    return volumes == null ? Optional.empty() : movedAway.destination(volumes, name);
  }

  @Override
  public boolean holdsDatabase(String name) {
    return folder()
        .flatMap(volumes -> engine.volumes().find(name).flatMap(it -> directory(volumes, name, it)))
        .filter(
            data -> holdsDatabase(data, MAX_SEARCH_DEPTH, new AtomicInteger(MAX_SEARCHED_ENTRIES)))
        .isPresent();
  }

  private static boolean holdsDatabase(Path directory, int depth, AtomicInteger budget) {
    if (DATABASE_FILES.stream()
        .anyMatch(file -> Files.exists(directory.resolve(file), LinkOption.NOFOLLOW_LINKS))) {
      return true;
    }
    try (Stream<Path> entries = depth > 1 ? Files.list(directory) : Stream.empty()) {
      return entries
          .takeWhile(_ -> budget.getAndDecrement() > 0)
          .filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
          .anyMatch(entry -> holdsDatabase(entry, depth - 1, budget));
    } catch (IOException | UncheckedIOException e) {
      return false; // A directory that has just been deleted holds no database.
    }
  }
}
