package io.skep.agent.data;

import com.fasterxml.jackson.core.JacksonException;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.VolumeStore;
import io.skep.external.files.AtomicFile;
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
 * Inspects local volumes in the Docker Engine's volumes directory, and marks each with an ID. The
 * mark is a file beside the volume's {@code _data}, so containers cannot see it and it is deleted
 * with the volume. Each volume ID starts with the ID of the volumes directory (the disk ID), which
 * distinguishes a removed volume from one whose disk is missing. Thread-safe.
 */
public final class VolumeFiles implements VolumeDisk {
  private static final String DISK_ID_FILE = "skep-disk-id";

  public static final String MARKER_FILE = "skep-volume.json";

  private static final String DATA_DIR = "_data";
  private static final Duration DIRECTORY_CACHE_TTL = Duration.ofMinutes(1);

  /** Databases that a second container can open: PostgreSQL's lock fails there, Redis has none. */
  private static final Set<String> DATABASE_FILES =
      Set.of("postmaster.pid", "dump.rdb", "appendonly.aof", "appendonlydir");

  private static final int MAX_SEARCH_DEPTH = 3;
  private static final int MAX_SEARCHED_ENTRIES = 200;

  /**
   * The content of {@link #MARKER_FILE}. {@code inode} is that of the volume's data directory.
   * {@code sealed} means that the volume was seen with files while idle, and no task has run since.
   */
  record Mark(String id, long inode, boolean sealed) {}

  private record CachedDirectory(Optional<Path> path, long foundAtNanos) {}

  private final Engine engine;
  private final MovedVolumes movedVolumes; // records which volumes have moved to other hosts
  private volatile @Nullable CachedDirectory cachedDirectory;

  public VolumeFiles(Engine engine) {
    this.engine = engine;
    this.movedVolumes = new MovedVolumes(engine);
  }

  public MovedVolumes movedVolumes() {
    return movedVolumes;
  }

  @Override
  public void invalidateCache() {
    cachedDirectory = null;
  }

  /** Returns the engine's volumes directory; empty if this process cannot access it. */
  private Optional<Path> volumesDirectory() {
    CachedDirectory cached = cachedDirectory;
    if (cached == null
        || System.nanoTime() - cached.foundAtNanos() > DIRECTORY_CACHE_TTL.toNanos()
        || cached.path().filter(Files::notExists).isPresent()) {
      try {
        // A non-root Skep daemon may find the directory but be unable to read it.
        cached =
            new CachedDirectory(
                Optional.of(engine.volumes().directory()).filter(Files::isReadable),
                System.nanoTime());
      } catch (EngineException e) {
        if (e.isTemporary()) {
          throw e;
        }
        cached = new CachedDirectory(Optional.empty(), System.nanoTime());
      }
      cachedDirectory = cached;
    }
    return cached.path();
  }

  @Override
  public FoundVolume inspect(String name) throws IOException {
    Path volumesDir = volumesDirectory().orElse(null);
    String diskId = volumesDir == null ? "" : readOrEmpty(volumesDir.resolve(DISK_ID_FILE));
    FoundVolume atDefaultPath =
        volumesDir == null
            ? null
            : inspectDirectory(volumesDir, name, defaultDataDirectory(volumesDir, name), diskId);
    if (atDefaultPath != null
        && atDefaultPath.files() == CopyState.FILLED
        && atDefaultPath.sameDirectory()) {
      return atDefaultPath; // The usual case needs no call to the engine.
    }
    VolumeStore.Volume volume = engine.volumes().find(name).orElse(null);
    if (volume == null) {
      boolean hasUnlistedFiles = atDefaultPath != null && atDefaultPath.files() == CopyState.FILLED;
      return hasUnlistedFiles
          ? Objects.requireNonNull(atDefaultPath)
          : FoundVolume.unmarked(false, CopyState.EMPTY, diskId);
    }
    Optional<Path> data =
        Optional.ofNullable(volumesDir).flatMap(it -> dataDirectory(it, name, volume));
    return volumesDir == null || data.isEmpty()
        ? FoundVolume.unmarked(true, CopyState.UNKNOWN, diskId)
        : inspectDirectory(volumesDir, name, data.get(), diskId);
  }

  private static FoundVolume inspectDirectory(
      Path volumesDir, String name, Path data, String diskId) throws IOException {
    CopyState files;
    try {
      files = hasFiles(data) ? CopyState.FILLED : CopyState.EMPTY;
    } catch (AccessDeniedException e) {
      return FoundVolume.unmarked(true, CopyState.UNKNOWN, diskId);
    }
    Mark mark = readMark(volumesDir.resolve(name)).orElse(null);
    return mark == null
        ? FoundVolume.unmarked(true, files, diskId)
        : new FoundVolume(
            true,
            files,
            mark.id(),
            Files.exists(data) && mark.inode() == inode(data),
            mark.sealed(),
            diskId);
  }

  /** Returns a volume's data directory; empty if its files are visible only while mounted. */
  private static Optional<Path> dataDirectory(
      Path volumesDir, String name, VolumeStore.Volume volume) {
    String device = volume.options().getOrDefault("device", "");
    if (!volume.driver().equals("local")) {
      return Optional.empty();
    }
    if (device.isEmpty()) {
      return Optional.of(defaultDataDirectory(volumesDir, name));
    }
    return volume.options().getOrDefault("o", "").contains("bind") && device.startsWith("/")
        ? Optional.of(onEngineHost(volumesDir, Path.of(device)))
        : Optional.empty();
  }

  private static Path defaultDataDirectory(Path volumesDir, String name) {
    Path data = volumesDir.resolve(name).resolve(DATA_DIR);
    try {
      Path target = Files.isSymbolicLink(data) ? Files.readSymbolicLink(data) : null;
      return target != null && target.isAbsolute() ? onEngineHost(volumesDir, target) : data;
    } catch (IOException e) {
      return data;
    }
  }

  /**
   * Translates an absolute path on the engine's host for this process. If the two have different
   * mount namespaces, {@code volumesDir} is below {@code /proc/PID/root}, and so is the result.
   */
  private static Path onEngineHost(Path volumesDir, Path absolute) {
    return volumesDir.startsWith("/proc")
        ? Path.of("/" + volumesDir.subpath(0, 3), absolute.toString())
        : absolute;
  }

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
  public synchronized FoundVolume mark(String name, boolean filledWhileIdle) throws IOException {
    FoundVolume found = inspect(name);
    Path volumesDir = volumesDirectory().orElse(null);
    if (volumesDir == null || !found.exists() || found.files() == CopyState.UNKNOWN) {
      return found;
    }
    movedVolumes.forget(volumesDir, name); // the volume has come back, or starts afresh
    if (!found.validId().isEmpty() && found.filledWhileIdle() == filledWhileIdle) {
      return found;
    }
    String diskId = found.diskId();
    if (diskId.isEmpty()) {
      diskId = randomId();
      AtomicFile.replace(
          volumesDir.resolve(DISK_ID_FILE),
          diskId.getBytes(StandardCharsets.UTF_8),
          AtomicFile.PRIVATE);
    }
    Path data =
        engine
            .volumes()
            .find(name)
            .flatMap(it -> dataDirectory(volumesDir, name, it))
            .orElse(defaultDataDirectory(volumesDir, name));
    String id = found.validId().isEmpty() ? diskId + "-" + randomId() : found.id();
    AtomicFile.replace(
        volumesDir.resolve(name).resolve(MARKER_FILE),
        StoredJson.MAPPER.writeValueAsBytes(new Mark(id, inode(data), filledWhileIdle)),
        AtomicFile.PRIVATE);
    return new FoundVolume(true, found.files(), id, true, filledWhileIdle, diskId);
  }

  private static String randomId() {
    return UUID.randomUUID().toString().substring(24);
  }

  private static long inode(Path directory) throws IOException {
    return (Long) Files.getAttribute(directory, "unix:ino");
  }

  /** Reads a volume's mark. A corrupt one counts as absent, so that the files remain usable. */
  private static Optional<Mark> readMark(Path volume) throws IOException {
    String text = readOrEmpty(volume.resolve(MARKER_FILE));
    try {
      return text.isEmpty()
          ? Optional.empty()
          : Optional.ofNullable(StoredJson.MAPPER.readValue(text, Mark.class))
              .filter(mark -> mark.id() != null);
    } catch (JacksonException e) {
      return Optional.empty();
    }
  }

  private static String readOrEmpty(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(1024), StandardCharsets.UTF_8).strip();
    } catch (NoSuchFileException e) {
      return "";
    }
  }

  @Override
  public Optional<String> movedTo(String name) throws IOException {
    Path volumesDir = volumesDirectory().orElse(null);
    return volumesDir == null ? Optional.empty() : movedVolumes.destinationHost(volumesDir, name);
  }

  @Override
  public boolean holdsDatabase(String name) {
    return volumesDirectory()
        .flatMap(
            volumesDir ->
                engine.volumes().find(name).flatMap(it -> dataDirectory(volumesDir, name, it)))
        .filter(
            data -> holdsDatabase(data, MAX_SEARCH_DEPTH, new AtomicInteger(MAX_SEARCHED_ENTRIES)))
        .isPresent();
  }

  private static boolean holdsDatabase(Path directory, int depth, AtomicInteger remainingEntries) {
    if (DATABASE_FILES.stream()
        .anyMatch(file -> Files.exists(directory.resolve(file), LinkOption.NOFOLLOW_LINKS))) {
      return true;
    }
    try (Stream<Path> entries = depth > 1 ? Files.list(directory) : Stream.empty()) {
      return entries
          .takeWhile(_ -> remainingEntries.getAndDecrement() > 0)
          .filter(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS))
          .anyMatch(entry -> holdsDatabase(entry, depth - 1, remainingEntries));
    } catch (IOException | UncheckedIOException e) {
      return false; // A directory that has just been deleted holds no database.
    }
  }
}
