package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.ImageDirectory;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.TaskLabels;
import io.skep.automation.Load;
import io.skep.model.display.Sizes;
import io.skep.model.image.FoundImage;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.node.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges the images of a Docker Engine, with its classic store or that of containerd. The
 * engine's files are only read, and only if they can be seen; else its API does all the work.
 * Thread-safe.
 */
public final class DockerExchange implements ImageExchange {
  private static final Logger LOG = LoggerFactory.getLogger(DockerExchange.class);
  private static final int MOST_REMEMBERED = 1000;
  private static final Pattern ID = Pattern.compile("(sha256:)?[0-9a-f]+");

  /** Of how many images the layers are compared with those of a new one. */
  private static final int MOST_COMPARED = 40;

  private final ImageRoutes engine;
  private final boolean local;
  private final Map<String, String> configs = remembered();
  private final Map<String, Long> sizes = remembered();
  private final Map<String, JsonNode> inspections = remembered();
  private volatile @Nullable Store store;

  /**
   * How an engine keeps its images.
   *
   * @param directory empty if the daemon cannot see it
   */
  private record Store(boolean containerd, Optional<Path> directory, Platform platform) {}

  /**
   * Creates it.
   *
   * @param local whether the engine runs on the daemon's host
   */
  public DockerExchange(ImageRoutes engine, boolean local) {
    this.engine = engine;
    this.local = local;
  }

  private static <T> Map<String, T> remembered() {
    return Collections.synchronizedMap(
        new LinkedHashMap<>() {
          @Override
          protected boolean removeEldestEntry(Map.Entry<String, T> eldest) {
            return size() > MOST_REMEMBERED;
          }
        });
  }

  /** Must be called when the engine may have restarted, perhaps with another store. */
  public void forgetStore() {
    store = null;
  }

  private Store store() {
    Store known = store;
    if (known == null) {
      JsonNode info = engine.find("/info").orElseThrow();
      known =
          new Store(
              ImageDirectory.usesContainerd(info),
              local ? ImageDirectory.HERE.of(info) : Optional.empty(),
              new Platform(info.path("Architecture").asText(), info.path("OSType").asText()));
      store = known;
    }
    return known;
  }

  private Optional<JsonNode> inspect(String name) {
    return engine.find("/images/" + name + "/json");
  }

  /** A name that the engine cannot read must not keep it from answering for the others. */
  private Optional<JsonNode> inspectIfValid(String name) {
    try {
      return inspect(name);
    } catch (EngineException e) {
      if (e.words().contains("invalid reference")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Returns the digest of an inspected image's configuration. */
  private String idOf(JsonNode image) {
    String own = image.path("Id").asText();
    String known = store().containerd() ? configs.get(own) : own;
    if (known == null) {
      try {
        known = Documents.digest(source(image, false).config());
      } catch (IOException e) {
        throw EngineException.refused("cannot read the image " + own + ": " + e.getMessage());
      }
      configs.put(own, known);
    }
    return known;
  }

  private static List<String> tags(JsonNode image) {
    return Documents.texts(image.path("RepoTags"));
  }

  @Override
  public Optional<FoundImage> find(String name) {
    return inspectIfValid(name)
        .map(
            image ->
                new FoundImage(
                    name,
                    idOf(image),
                    new Platform(image.path("Architecture").asText(), image.path("Os").asText()),
                    millis(image.path("Created")),
                    millis(image.at("/Metadata/LastTagTime")),
                    isPulled(image),
                    tags(image).stream().anyMatch(PinnedImage::isTag),
                    engine
                        .list("/containers/json", "{\"label\":[\"" + TaskLabels.SERVICE_ID + "\"]}")
                        .valueStream()
                        .filter(each -> each.path("ImageID").equals(image.path("Id")))
                        .map(each -> each.path("Labels").path(TaskLabels.SERVICE_ID).asText())
                        .distinct()
                        .toList()));
  }

  private static long millis(JsonNode time) {
    try {
      return Math.max(0, OffsetDateTime.parse(time.asText()).toInstant().toEpochMilli());
    } catch (DateTimeParseException absent) {
      return 0;
    }
  }

  /** With containerd every image has a digest, also one that was built. */
  private boolean isPulled(JsonNode image) {
    Optional<Path> blobs = store().directory().map(ImageDirectory::blobs);
    try {
      return store().containerd()
          ? blobs.isPresent() && ContainerdFiles.isPartial(blobs.get(), image.path("Id").asText())
          : !image.path("RepoDigests").isEmpty();
    } catch (IOException unreadable) {
      return false;
    }
  }

  private Optional<JsonNode> kept(PinnedImage image) {
    return inspect(image.tag()).filter(found -> idOf(found).equals(image.id()));
  }

  /** Whether the engine has the image under its own tag. */
  public boolean isKept(PinnedImage image) {
    return kept(image).isPresent();
  }

  /**
   * See {@link Engine#runnable}. An image that is only here as a pinned one cannot be run by its ID
   * or its tag, as nobody has checked the right to use it then.
   */
  public String runnable(String reference) {
    Optional<PinnedImage> pinned = PinnedImage.of(reference);
    boolean isAbsent =
        pinned.isPresent()
            ? !isKept(pinned.get())
            : (ID.matcher(reference).matches() || PinnedImage.isTag(reference))
                && inspect(reference)
                    .map(DockerExchange::tags)
                    .filter(tags -> !tags.isEmpty() && tags.stream().allMatch(PinnedImage::isTag))
                    .isPresent();
    String name = pinned.map(PinnedImage::tag).orElse(reference);
    if (isAbsent) {
      throw EngineException.notFound("No such image: " + name);
    }
    return name;
  }

  /** The ID alone does not do, as the right to an image goes by its name. */
  @Override
  public boolean keep(PinnedImage image) {
    if (isKept(image)) {
      return true;
    }
    Optional<JsonNode> named =
        inspect(image.name())
            .or(
                () ->
                    image.tag().length() - image.repository().length() > 128
                        ? byStart(image)
                        : Optional.empty())
            .filter(found -> idOf(found).equals(image.id()));
    named.ifPresent(found -> tag(found.path("Id").asText(), image));
    return named.isPresent();
  }

  /** Finds an image whose tag was too long to be kept whole in its pinned name. */
  private Optional<JsonNode> byStart(PinnedImage image) {
    return engine
        .list("/images/json", "{\"reference\":[\"" + image.name() + "*\"]}")
        .valueStream()
        .flatMap(each -> inspect(each.path("Id").asText()).stream())
        .filter(found -> idOf(found).equals(image.id()))
        .findFirst();
  }

  private void tag(String id, PinnedImage image) {
    engine.tag(id, image.repository(), image.tag().substring(image.repository().length() + 1));
  }

  @Override
  public Source open(PinnedImage image, boolean exported) throws IOException {
    return source(
        kept(image).orElseThrow(() -> new IOException("it does not have the image any more")),
        exported);
  }

  private Source source(JsonNode image, boolean exported) throws IOException {
    String id = image.path("Id").asText();
    Path directory = store().directory().filter(_ -> !exported).orElse(null);
    try {
      if (directory != null) {
        return store().containerd()
            ? ContainerdFiles.open(ImageDirectory.blobs(directory), image)
            : new ClassicFiles(directory, id, sizes);
      }
    } catch (IOException e) {
      LOG.debug("image {} is exported, as its files cannot be read: {}", id, e.toString());
    }
    return new ExportedImage(() -> engine.get("/images/" + id + "/get"));
  }

  @Override
  public Load load(PinnedImage image, byte[] config, List<Layer> offered) throws IOException {
    return new LoadPlan(image, config, offered).begin();
  }

  /** Decides what one load needs. */
  private final class LoadPlan {
    private final Store target = store();
    private final PinnedImage image;
    private final byte[] config;
    private final List<Layer> layers;
    private final List<String> plain;

    LoadPlan(PinnedImage image, byte[] config, List<Layer> offered) throws IOException {
      this.image = image;
      this.config = config;
      this.layers = new ArrayList<>(offered);
      if (!Documents.digest(config).equals(image.id())) {
        throw new IOException("what was sent does not have the ID " + image.id());
      }
      this.plain = Documents.layersOf(config);
      if (plain.size() != layers.size()) {
        throw new IOException("what was sent has other layers than the image");
      }
    }

    Load begin() throws IOException {
      JsonNode said = Documents.JSON.readTree(config);
      Platform wanted = new Platform(said.path("architecture").asText(), said.path("os").asText());
      if (!wanted.asConstraint().suits(target.platform())) {
        throw new IOException(
            "the image is built for %s, and the node is %s"
                .formatted(wanted.words(), target.platform().words()));
      }
      Set<Layer> missing = new LinkedHashSet<>(layers.subList(present(), layers.size()));
      requireRoom(missing.stream().mapToLong(Layer::size).sum());
      byte[] manifest = ImageLoad.manifest(config, layers);
      String id = target.containerd() ? Documents.digest(manifest) : image.id();
      Map<String, byte[]> documents =
          target.containerd()
              ? ImageLoad.containerd(config, manifest)
              : ImageLoad.classic(config, layers);
      String path = engine.versioned("/images/load?quiet=1");
      return new ImageLoad(engine.connect(), path, missing, documents, error -> ended(id, error));
    }

    /** An engine first stores the layers, and then unpacks them. */
    private void requireRoom(long size) throws IOException {
      File disk = target.directory().map(Path::toFile).orElse(null);
      if (disk != null && disk.getTotalSpace() > 0 && disk.getFreeSpace() / 2 < size) {
        throw new IOException(
            "no space left for the image: loading it takes %s in %s, where %s are free"
                .formatted(Sizes.text(2 * size), disk, Sizes.text(disk.getFreeSpace())));
      }
    }

    /**
     * Returns how many of the lowest layers the engine has. Containerd may have them with another
     * compression, so its own take their places in the list.
     */
    private int present() {
      List<JsonNode> others =
          engine
              .list("/images/json", "{}")
              .valueStream()
              .sorted(
                  Comparator.comparing(
                      each ->
                          tags(each).stream()
                              .noneMatch(it -> it.startsWith(image.repository() + ":"))))
              .limit(MOST_COMPARED)
              .toList();
      int most = 0;
      for (JsonNode listed : others) {
        JsonNode other =
            inspections.computeIfAbsent(
                listed.path("Id").asText(), id -> inspect(id).map(this::essence).orElse(null));
        List<String> its = other == null ? List.of() : Documents.texts(other.at("/RootFS/Layers"));
        int shared = 0;
        while (shared < Math.min(its.size(), plain.size())
            && its.get(shared).equals(plain.get(shared))) {
          shared++;
        }
        if (other != null && shared > most) {
          most = Math.max(most, target.containerd() ? adopt(other, shared) : shared);
        }
      }
      return most;
    }

    private JsonNode essence(JsonNode inspected) {
      return ((ObjectNode) inspected).retain("Id", "RootFS", "Architecture");
    }

    private int adopt(JsonNode other, int shared) {
      try {
        Path blobs = ImageDirectory.blobs(target.directory().orElseThrow(IOException::new));
        List<Layer> own = ContainerdFiles.open(blobs, other).storedLayers();
        int usable = Math.min(shared, own.size());
        IntStream.range(0, usable).forEach(at -> layers.set(at, own.get(at)));
        return usable;
      } catch (IOException unreadable) {
        return 0;
      }
    }

    private void ended(String id, String error) throws IOException {
      if (error.isEmpty()) {
        configs.put(id, image.id());
        tag(id, image);
        return;
      }
      if (target.containerd() && inspect(id).filter(it -> tags(it).isEmpty()).isPresent()) {
        engine.remove(id);
      }
      throw new IOException("its engine cannot load the image: " + error);
    }
  }
}
