package io.skep.agent.image;

import io.skep.agent.engine.ImageStore;
import io.skep.model.image.CleanupRule;
import io.skep.model.image.DiskUse;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PinnedImage;
import io.skep.model.image.PulledImage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** An engine with a disk of 100 bytes, a leader and a clock. It removes whatever it is told to. */
final class FakeNode implements ImageStore, CleanupSwarm {
  static final int IMAGE_BYTES = 5;

  final Map<String, LocalImage> stored = new ConcurrentHashMap<>();
  final Set<String> containers = new HashSet<>();
  final Set<String> builtUpon = new HashSet<>();
  final Set<String> needed = new HashSet<>();
  final List<String> recorded = new ArrayList<>();
  boolean led = true;
  int otherBytes = 100;
  Consumer<List<LocalImage>> afterAnswer = _ -> {};
  Consumer<String> beforeRemoval = _ -> {};
  NodeImages images;

  private final AtomicLong seconds = new AtomicLong();
  private final InstantSource clock = () -> Instant.ofEpochSecond(seconds.incrementAndGet());
  private final Path folder;

  FakeNode(Path folder) {
    this.folder = folder;
    this.images = new NodeImages(Optional.of(this), folder, clock);
  }

  void restart() {
    images = new NodeImages(Optional.of(this), folder, clock);
  }

  /** The name of the image with this id. */
  static String name(String id) {
    return "app:" + id;
  }

  void download(String id) {
    stored.putIfAbsent(id, new LocalImage(id, List.of(name(id)), List.of("app@" + id), ""));
  }

  void pull(String id) {
    images.pull(name(id), () -> download(id));
  }

  void tag(String id, String tag) {
    stored.computeIfPresent(
        id,
        (_, old) ->
            new LocalImage(id, List.of(name(id), tag), old.digests(), clock.instant().toString()));
  }

  DiskUse disk() {
    int used = Math.min(100, otherBytes + IMAGE_BYTES * stored.size());
    return new DiskUse(used, 100 - used);
  }

  Optional<String> round() throws InterruptedException {
    return newRound().run(clock.instant());
  }

  void enableCleanup() {
    images.setReclaimer(bytes -> newRound().freeSpace(bytes, clock.instant()));
  }

  private CleanupRound newRound() {
    var settings =
        new ImageCleanupSettings(
            true, new CleanupRule(85, 75), 3, Duration.ofMinutes(1), Optional.empty());
    return new CleanupRound(settings, images, this, this, this::disk);
  }

  @Override
  public Map<String, String> parents() {
    Map<String, String> all = new HashMap<>();
    stored.keySet().forEach(id -> all.put(id, ""));
    builtUpon.forEach(id -> all.put("child of " + id, id));
    return all;
  }

  @Override
  public Optional<LocalImage> find(String reference) {
    return stored.values().stream()
        .filter(each -> each.id().equals(reference) || each.tags().contains(reference))
        .findFirst();
  }

  @Override
  public List<LocalImage> pinned() {
    return stored.values().stream()
        .filter(each -> each.tags().stream().anyMatch(PinnedImage::isTag))
        .toList();
  }

  @Override
  public Set<String> inUse() {
    return Set.copyOf(containers);
  }

  @Override
  public void remove(LocalImage image) {
    beforeRemoval.accept(image.id());
    stored.remove(image.id());
  }

  @Override
  public Optional<Path> directory() {
    return Optional.empty();
  }

  @Override
  public void watch(BiConsumer<String, Instant> replaced) {}

  @Override
  public boolean isMember() {
    return true;
  }

  @Override
  public Set<String> neededImageIds(List<LocalImage> asked, int keep) throws IOException {
    if (!led) {
      throw new IOException("no leader");
    }
    Set<String> answer =
        asked.stream().map(LocalImage::id).filter(needed::contains).collect(Collectors.toSet());
    afterAnswer.accept(asked);
    return answer;
  }

  @Override
  public void removeAndRecord(PulledImage image, DiskUse disk, Runnable removal) {
    removal.run();
    recorded.add(image.id());
  }
}
