package io.skep.agent.docker.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.ImageDirectory;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.ImageExchange.Layer;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.image.BuildTag;
import io.skep.model.image.FoundImage;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.node.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports and imports the images of a Docker Engine, with the classic or containerd image store.
 * Reads the store's files directly if they are visible, and otherwise uses the API.
 *
 * <p>A {@link PinnedImage} comes from no registry; it is identified by its config digest and stored
 * under a special "pinned" tag. A {@link BuildTag} names a build that may not be deployed yet. Both
 * kinds of tag are "private". Access control checks image names, not IDs. Thread-safe.
 */
public final class DockerExchange implements ImageExchange {
  private static final Logger LOG = LoggerFactory.getLogger(DockerExchange.class);
  private static final int MAX_CACHE_ENTRIES = 1000;
  private static final Pattern IMAGE_ID = Pattern.compile("(sha256:)?[0-9a-f]+");

  private final EngineImageApi engine;
  private final boolean sameHost;
  private final Map<String, String> configDigests = boundedCache();
  private final Map<String, Long> layerSizes = boundedCache();
  private final Map<String, Long> buildTagTimes = boundedCache();
  private final Map<String, JsonNode> inspections = boundedCache();
  private volatile @Nullable Store store;

  /** The engine's image store. The directory is empty if the Skep daemon cannot see it. */
  record Store(boolean isContainerd, Optional<Path> directory, Platform platform) {}

  public DockerExchange(EngineImageApi engine, boolean sameHost) {
    this.engine = engine;
    this.sameHost = sameHost;
  }

  private static <T> Map<String, T> boundedCache() {
    return Collections.synchronizedMap(
        new LinkedHashMap<>() {
          @Override
          protected boolean removeEldestEntry(Map.Entry<String, T> eldest) {
            return size() > MAX_CACHE_ENTRIES;
          }
        });
  }

  /** Drops the cached store. Must be called when the engine may have restarted. */
  public void forgetImageStore() {
    store = null;
  }

  Store store() {
    Store cached = store;
    if (cached == null) {
      JsonNode info = engine.find("/info").orElseThrow();
      cached =
          new Store(
              ImageDirectory.usesContainerd(info),
              sameHost ? ImageDirectory.LOCAL.of(info) : Optional.empty(),
              new Platform(info.path("Architecture").asText(), info.path("OSType").asText()));
      store = cached;
    }
    return cached;
  }

  private Optional<JsonNode> inspect(String name) {
    return engine.find("/images/" + name + "/json");
  }

  /** Inspects an image. An invalid name yields empty, so that it does not fail a whole query. */
  private Optional<JsonNode> inspectIfValid(String name) {
    try {
      return inspect(name);
    } catch (EngineException e) {
      if (e.message().contains("invalid reference")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private String configDigest(JsonNode image) {
    String engineId = image.path("Id").asText();
    String cached = store().isContainerd() ? configDigests.get(engineId) : engineId;
    if (cached == null) {
      try {
        cached = ImageDocuments.digest(source(image, false).config());
      } catch (IOException e) {
        throw EngineException.refused("cannot read the image " + engineId + ": " + e.getMessage());
      }
      configDigests.put(engineId, cached);
    }
    return cached;
  }

  static List<String> tags(JsonNode image) {
    return ImageDocuments.texts(image.path("RepoTags"));
  }

  @Override
  public Optional<FoundImage> find(String name) {
    return inspectIfValid(name)
        .map(
            image ->
                new FoundImage(
                    name,
                    configDigest(image),
                    new Platform(image.path("Architecture").asText(), image.path("Os").asText()),
                    epochMillis(image.path("Created")),
                    lastTaggedMillis(name, image),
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

  /**
   * Returns when the image was last tagged, in epoch milliseconds. The engine keeps one time for
   * all tags. If that time may stem from a {@link BuildTag}, other names get 0, because such a
   * build may never be deployed.
   */
  private long lastTaggedMillis(String name, JsonNode image) {
    String id = image.path("Id").asText();
    long tagged = epochMillis(image.at("/Metadata/LastTagTime"));
    if (BuildTag.matches(name)) {
      buildTagTimes.put(id, tagged);
      return tagged;
    }
    return Objects.equals(buildTagTimes.get(id), tagged)
            || tags(image).stream().anyMatch(BuildTag::matches)
        ? 0
        : tagged;
  }

  private static long epochMillis(JsonNode time) {
    try {
      return Math.max(0, OffsetDateTime.parse(time.asText()).toInstant().toEpochMilli());
    } catch (DateTimeParseException absent) {
      return 0;
    }
  }

  /** Whether the image was pulled. With containerd, built images have RepoDigests too. */
  private boolean isPulled(JsonNode image) {
    Optional<Path> blobs = store().directory().map(ImageDirectory::blobs);
    try {
      return store().isContainerd()
          ? blobs.isPresent()
              && ContainerdFiles.lacksSomePlatforms(blobs.get(), image.path("Id").asText())
          : !image.path("RepoDigests").isEmpty();
    } catch (IOException unreadable) {
      return false;
    }
  }

  private Optional<JsonNode> inspectPinned(PinnedImage image) {
    return inspect(image.tag()).filter(found -> configDigest(found).equals(image.id()));
  }

  public boolean hasPinnedTag(PinnedImage image) {
    return inspectPinned(image).isPresent();
  }

  /**
   * Returns the name by which to run an image. An image with only private tags cannot be run by its
   * ID, a digest or such a tag, because that would bypass the access check on its name.
   */
  public String runnableName(String reference) {
    Optional<PinnedImage> pinned = PinnedImage.of(reference);
    boolean isAbsent = pinned.map(it -> !hasPinnedTag(it)).orElseGet(() -> isPrivate(reference));
    String name = pinned.map(PinnedImage::tag).orElse(reference);
    if (isAbsent) {
      throw EngineException.notFound("No such image: " + name);
    }
    return name;
  }

  /**
   * Whether the reference resolves to an image with only private tags. Digests are checked only
   * with containerd, because the classic store has them only for pulled images.
   */
  private boolean isPrivate(String reference) {
    boolean mayBePrivate =
        reference.contains("@")
            ? store().isContainerd()
            : IMAGE_ID.matcher(reference).matches() || isPrivateTag(reference);
    return mayBePrivate
        && inspectIfValid(reference)
            .map(DockerExchange::tags)
            .filter(tags -> !tags.isEmpty() && tags.stream().allMatch(DockerExchange::isPrivateTag))
            .isPresent();
  }

  private static boolean isPrivateTag(String tag) {
    return PinnedImage.isTag(tag) || BuildTag.matches(tag);
  }

  /** Adds the pinned tag if the image is here under its name, a build tag, or in a container. */
  @Override
  public boolean pin(PinnedImage image) {
    if (hasPinnedTag(image)) {
      return true;
    }
    // 128 is Docker's limit for a tag; a long name is cut to fit it.
    boolean isTagTruncated = image.tag().length() - image.repository().length() > 128;
    Predicate<JsonNode> hasSameId = found -> configDigest(found).equals(image.id());
    Optional<JsonNode> named =
        inspect(image.name())
            .filter(hasSameId)
            .or(
                () ->
                    inspectByPrefix(image.repository() + ":" + BuildTag.PREFIX)
                        .filter(hasSameId)
                        .findFirst())
            .or(
                () ->
                    isTagTruncated
                        ? inspectByPrefix(image.name()).filter(hasSameId).findFirst()
                        : Optional.empty())
            .or(() -> inspect(image.id()).filter(hasSameId).filter(_ -> hasContainerOf(image)));
    named.ifPresent(found -> tag(found.path("Id").asText(), image));
    return named.isPresent();
  }

  /** Whether a container was created from the pinned tag, which a prune may since have removed. */
  private boolean hasContainerOf(PinnedImage image) {
    return engine
        .list(
            "/containers/json",
            "{\"status\":[\"running\",\"exited\"],\"ancestor\":[\"" + image.id() + "\"]}")
        .valueStream()
        .flatMap(each -> engine.find("/containers/" + each.path("Id").asText() + "/json").stream())
        .anyMatch(each -> each.at("/Config/Image").asText().equals(image.tag()));
  }

  private Stream<JsonNode> inspectByPrefix(String name) {
    return engine
        .list("/images/json", "{\"reference\":[\"" + name + "*\"]}")
        .valueStream()
        .flatMap(each -> inspect(each.path("Id").asText()).stream());
  }

  private void tag(String id, PinnedImage image) {
    engine.tag(id, image.repository(), image.tag().substring(image.repository().length() + 1));
  }

  @Override
  public ImageSource open(PinnedImage image, boolean forceExport) throws IOException {
    return source(
        inspectPinned(image)
            .orElseThrow(() -> new IOException("it does not have the image any more")),
        forceExport);
  }

  private ImageSource source(JsonNode image, boolean forceExport) throws IOException {
    String id = image.path("Id").asText();
    Path directory = store().directory().filter(_ -> !forceExport).orElse(null);
    try {
      if (directory != null) {
        return store().isContainerd()
            ? ContainerdFiles.open(ImageDirectory.blobs(directory), image)
            : new Overlay2ImageFiles(directory, id, layerSizes);
      }
    } catch (IOException e) {
      LOG.debug("image {} is exported, as its files cannot be read: {}", id, e.toString());
    }
    return new ExportedImage(() -> engine.get("/images/" + id + "/get"));
  }

  @Override
  public Load load(PinnedImage image, byte[] config, List<Layer> offered) throws IOException {
    return new IncomingImage(this, engine, image, config, offered).begin();
  }

  /** Returns the part of an image's inspection that identifies its layers; empty if it is gone. */
  Optional<JsonNode> layersOf(String id) {
    return Optional.ofNullable(
        inspections.computeIfAbsent(
            id,
            _ ->
                inspect(id)
                    .map(it -> ((ObjectNode) it).retain("Id", "RootFS", "Architecture"))
                    .orElse(null)));
  }

  /** Gives the pinned tag to an image that the engine has loaded under the engine ID {@code id}. */
  void tagLoaded(String id, PinnedImage image) {
    configDigests.put(id, image.id());
    tag(id, image);
  }

  /** Removes what a failed load left, because containerd keeps an image it could not unpack. */
  void discard(String id) {
    if (store().isContainerd() && inspect(id).filter(it -> tags(it).isEmpty()).isPresent()) {
      engine.remove(id);
    }
  }
}
